import io.ringleader.lab.project.*;
import io.ringleader.lab.project.Rules.*;
import io.ringleader.raft.Role;
import java.util.*;

/**
 * A Raft with one class for each role, and with the extensions of the thesis: pre-votes, voters that stay with their
 * leader, a leader that steps down without a majority, a no-op, small pipelined batches, and hints after a conflict.
 * It counts ticks instead of reading the clock, and its leader saves and commits only at ticks.
 */
class Node implements Rules {
    private static final int TIMEOUT_TICKS = 30;

    private final Server server;
    private final int majority;
    private Behaviour current;

    Node(Server server) {
        this.server = server;
        majority = (server.peers().size() + 1) / 2 + 1;
        current = new Follower(false);
        server.commitIndex = server.log.snapshot().index();
    }

    private abstract class Behaviour {
        final int timeout = TIMEOUT_TICKS + server.random().nextInt(TIMEOUT_TICKS);
        int ticks;

        void tick() {
            if (++ticks >= timeout) {
                current = new Candidate(true);
            }
        }
    }

    private class Follower extends Behaviour {
        final boolean hasLeader;

        Follower(boolean hasLeader) {
            this.hasLeader = hasLeader;
            server.role = Role.FOLLOWER;
        }
    }

    private class Candidate extends Behaviour {
        final BitSet voters = new BitSet();
        final RequestVote request;

        Candidate(boolean preVote) {
            int last = server.log.lastIndex();
            request = new RequestVote(server.currentTerm + 1, server.id(), last, server.log.term(last), preVote);
            server.role = preVote ? Role.PRE_CANDIDATE : Role.CANDIDATE;
            if (!preVote) {
                vote(request.term(), server.id());
            }
            server.peers().forEach(peer -> server.send(peer, request));
        }
    }

    private class Leader extends Behaviour {
        final int[] next = new int[server.peers().size() + 2];
        final int[] match = new int[next.length];
        final BitSet heard = new BitSet();
        final int noOp = server.log.lastIndex() + 1;

        Leader() {
            server.role = Role.LEADER;
            Arrays.fill(next, noOp);
            onCommand("");
        }

        @Override
        void tick() {
            int held = Arrays.stream(match).sorted().toArray()[match.length - majority];
            if (held >= noOp) {
                server.commitIndex = held;
            }
            server.save();
            match[server.id()] = server.log.lastIndex();
            for (int peer : server.peers()) {
                Snapshot snapshot = server.log.snapshot();
                if (next[peer] <= snapshot.index()) {
                    server.send(peer, new AppendEntries(
                            server.currentTerm, server.id(), snapshot.index(), snapshot.term(), List.of(), server.commitIndex), snapshot);
                    next[peer] = snapshot.index() + 1;
                }
                List<Entry> batch = server.log.from(next[peer]).stream().limit(3).toList();
                if (!batch.isEmpty() || ticks % 10 == 0) {
                    int prev = next[peer] - 1;
                    server.send(peer, new AppendEntries(
                            server.currentTerm, server.id(), prev, server.log.term(prev), batch, server.commitIndex));
                    next[peer] += batch.size();
                }
            }
            if (++ticks % timeout == 0) {
                if (heard.cardinality() + 1 < majority) {
                    current = new Follower(false);
                }
                heard.clear();
            }
        }
    }

    private void vote(int term, int candidate) {
        server.currentTerm = term;
        server.votedFor = candidate;
        server.save();
    }

    private boolean isCurrent(Message message) {
        if (message.term() > server.currentTerm) {
            vote(message.term(), Server.NOBODY);
            current = new Follower(false);
        }
        return message.term() == server.currentTerm;
    }

    @Override
    public void tick() {
        current.tick();
    }

    @Override
    public void onCommand(String command) {
        server.log.append(new Entry(server.currentTerm, command));
    }

    @Override
    public VoteReply onRequestVote(RequestVote request) {
        if (current instanceof Leader || (current instanceof Follower f && f.hasLeader && f.ticks < TIMEOUT_TICKS)) {
            return null;
        }
        int[] own = {server.log.term(server.log.lastIndex()), server.log.lastIndex()};
        boolean isUpToDate = Arrays.compare(new int[] {request.lastLogTerm(), request.lastLogIndex()}, own) >= 0;
        if (request.preVote()) {
            return new VoteReply(server.currentTerm, isUpToDate && request.term() > server.currentTerm);
        }
        boolean grants = isCurrent(request) && isUpToDate && server.votedFor == Server.NOBODY;
        if (grants) {
            vote(request.term(), request.candidateId());
        }
        return new VoteReply(server.currentTerm, grants);
    }

    @Override
    public void onVoteReply(int from, RequestVote request, VoteReply reply) {
        isCurrent(reply);
        if (reply.voteGranted() && current instanceof Candidate candidate && candidate.request.equals(request)) {
            candidate.voters.set(from);
            if (candidate.voters.cardinality() + 1 == majority) {
                current = request.preVote() ? new Candidate(false) : new Leader();
            }
        }
    }

    @Override
    public AppendReply onSnapshot(AppendEntries request, Snapshot snapshot) {
        Log log = server.log;
        int index = snapshot.index();
        if (isCurrent(request) && index > log.snapshot().index()) {
            boolean matches = index <= log.lastIndex() && log.term(index) == snapshot.term();
            List<Entry> later = matches ? log.from(index + 1) : List.of();
            log.replaceBy(snapshot);
            later.forEach(log::append);
            server.commitIndex = Math.max(server.commitIndex, index);
        }
        return onAppendEntries(request);
    }

    @Override
    public AppendReply onAppendEntries(AppendEntries request) {
        if (!isCurrent(request)) {
            return new AppendReply(server.currentTerm, false);
        }
        current = new Follower(true);
        Log log = server.log;
        int index = request.prevLogIndex();
        if (index > log.lastIndex()) {
            return new AppendReply(server.currentTerm, false, 0, log.lastIndex() + 1);
        }
        int first = log.snapshot().index();
        if (index > first && log.term(index) != request.prevLogTerm()) {
            while (index - 1 > first && log.term(index - 1) == log.term(index)) {
                index--;
            }
            return new AppendReply(server.currentTerm, false, log.term(index), index);
        }
        for (Entry entry : request.entries()) {
            if (++index > log.lastIndex() || (index > first && log.term(index) != entry.term())) {
                log.deleteFrom(index);
                log.append(entry);
            }
        }
        server.save();
        server.commitIndex = Math.max(server.commitIndex, Math.min(index, request.leaderCommit()));
        return new AppendReply(server.currentTerm, true);
    }

    @Override
    public void onAppendReply(int from, AppendEntries request, AppendReply reply) {
        if (isCurrent(reply) && isCurrent(request) && current instanceof Leader leader) {
            leader.heard.set(from);
            if (reply.success()) {
                leader.match[from] = Math.max(leader.match[from], request.prevLogIndex() + request.entries().size());
            } else {
                leader.next[from] = Math.max(leader.match[from] + 1, reply.conflictIndex());
            }
        }
    }
}
