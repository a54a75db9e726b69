import io.ringleader.lab.project.*;
import io.ringleader.lab.project.Rules.*;
import io.ringleader.raft.Role;
import java.util.*;

/** Elections as in Figure 2, without any optimization. */
class Election {
    private final Server server;
    private final Node node;
    private final Collection<Integer> votes = new HashSet<>();
    private long deadline;

    Election(Server server, Node node) {
        this.server = server;
        this.node = node;
        resetTimer();
    }

    void resetTimer() {
        deadline = server.now() + 150 + server.random().nextInt(150);
    }

    void seeTerm(int term) {
        if (term > server.currentTerm) {
            server.currentTerm = term;
            server.votedFor = Server.NOBODY;
            server.role = Role.FOLLOWER;
            server.save(); // the term
        }
    }

    boolean isMajority(long servers) {
        return 2 * servers > server.peers().size() + 1;
    }

    void tick() {
        if (server.role == Role.LEADER || server.now() < deadline) {
            return;
        }
        server.role = Role.CANDIDATE;
        server.currentTerm++;
        server.votedFor = server.id();
        server.save();
        votes.clear();
        votes.add(server.id());
        resetTimer();
        int last = server.log.lastIndex();
        for (int peer : server.peers()) {
            server.send(peer, new RequestVote(server.currentTerm, server.id(), last, server.log.term(last)));
        }
    }

    VoteReply onRequestVote(RequestVote request) {
        seeTerm(request.term());
        int lastTerm = server.log.term(server.log.lastIndex());
        boolean isAsLong = request.lastLogIndex() >= server.log.lastIndex();
        boolean isUpToDate = request.lastLogTerm() > lastTerm || (request.lastLogTerm() == lastTerm && isAsLong);
        boolean isFree = server.votedFor == Server.NOBODY || server.votedFor == request.candidateId();
        boolean grants = request.term() == server.currentTerm && isFree && isUpToDate;
        if (grants) {
            server.votedFor = request.candidateId();
            server.save(); // the vote
            resetTimer();
        }
        return new VoteReply(server.currentTerm, grants);
    }

    void onVoteReply(int from, RequestVote request, VoteReply reply) {
        seeTerm(reply.term());
        if (server.role == Role.CANDIDATE && reply.term() == server.currentTerm && reply.voteGranted()) {
            votes.add(from);
            if (isMajority(votes.size())) {
                server.role = Role.LEADER;
                node.replication.lead();
            }
        }
    }
}
