import io.ringleader.lab.project.*;
import io.ringleader.lab.project.Rules.*;
import io.ringleader.raft.Role;
import java.util.*;

/** Replication as in Figure 2, without any optimization. */
class Replication {
    private final Server server;
    private final Node node;
    private final Log log;
    private final Map<Integer, Integer> nextIndex = new HashMap<>();
    private final Map<Integer, Integer> matchIndex = new HashMap<>();
    private long nextHeartbeat;

    Replication(Server server, Node node) {
        this.server = server;
        this.node = node;
        this.log = server.log;
    }

    void lead() {
        for (int peer : server.peers()) {
            nextIndex.put(peer, log.lastIndex() + 1);
            matchIndex.put(peer, 0);
        }
        sendToAll();
    }

    void tick() {
        if (server.role == Role.LEADER && server.now() >= nextHeartbeat) {
            sendToAll();
        }
    }

    void onCommand(String command) {
        log.append(new Entry(server.currentTerm, command));
        server.save(); // the command
        sendToAll();
    }

    private void sendToAll() {
        nextHeartbeat = server.now() + 50;
        server.peers().forEach(this::send);
    }

    private void send(int peer) {
        int prev = Math.max(nextIndex.get(peer) - 1, log.snapshot().index());
        List<Entry> entries = log.from(prev + 1);
        var request = new AppendEntries(server.currentTerm, server.id(), prev, log.term(prev), entries, server.commitIndex);
        if (nextIndex.get(peer) <= prev) {
            server.send(peer, request, log.snapshot());
        } else {
            server.send(peer, request);
        }
    }

    /** The entries of a snapshot are committed, so they match the log of every leader. */
    boolean has(int index, int term) {
        return index <= log.snapshot().index() || (index <= log.lastIndex() && log.term(index) == term);
    }

    AppendReply onAppendEntries(AppendEntries request) {
        node.election.seeTerm(request.term());
        if (request.term() < server.currentTerm) {
            return new AppendReply(server.currentTerm, false);
        }
        server.role = Role.FOLLOWER;
        node.election.resetTimer();
        int index = request.prevLogIndex();
        if (!has(index, request.prevLogTerm())) {
            return new AppendReply(server.currentTerm, false);
        }
        for (Entry entry : request.entries()) {
            index++;
            if (index <= log.lastIndex() && !has(index, entry.term())) {
                log.deleteFrom(index);
            }
            if (index > log.lastIndex()) {
                log.append(entry);
                server.save(); // the entry
            }
        }
        if (request.leaderCommit() > server.commitIndex) {
            server.commitIndex = Math.min(request.leaderCommit(), index);
        }
        return new AppendReply(server.currentTerm, true);
    }

    void onAppendReply(int from, AppendEntries request, AppendReply reply) {
        node.election.seeTerm(reply.term());
        if (server.role != Role.LEADER || request.term() != server.currentTerm) {
            return;
        }
        if (reply.success()) {
            matchIndex.merge(from, request.prevLogIndex() + request.entries().size(), Math::max);
            nextIndex.put(from, matchIndex.get(from) + 1);
            commit();
        } else if (request.prevLogIndex() == nextIndex.get(from) - 1) {
            nextIndex.put(from, request.prevLogIndex());
            send(from);
        }
    }

    private void commit() {
        for (int n = Math.max(server.commitIndex, log.snapshot().index()) + 1; n <= log.lastIndex(); n++) {
            if (node.election.isMajority(copies(n)) && log.term(n) == server.currentTerm) {
                server.commitIndex = n;
            }
        }
    }

    private long copies(int index) {
        return 1 + matchIndex.values().stream().filter(match -> match >= index).count();
    }
}
