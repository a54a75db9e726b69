import io.ringleader.lab.project.*;
import io.ringleader.lab.project.Rules.*;
import io.ringleader.raft.Role;
import java.util.*;

/** One server. The judge calls only this class. You may change it, and add classes. */
class Node implements Rules {
    final Election election;
    final Replication replication;
    final Snapshots snapshots;

    Node(Server server) {
        election = new Election(server, this);
        replication = new Replication(server, this);
        snapshots = new Snapshots(server, this);
    }

    @Override
    public void tick() {
        election.tick();
        replication.tick();
    }

    @Override
    public VoteReply onRequestVote(RequestVote request) {
        return election.onRequestVote(request);
    }

    @Override
    public void onVoteReply(int from, RequestVote request, VoteReply reply) {
        election.onVoteReply(from, request, reply);
    }

    @Override
    public AppendReply onAppendEntries(AppendEntries request) {
        return replication.onAppendEntries(request);
    }

    @Override
    public void onAppendReply(int from, AppendEntries request, AppendReply reply) {
        replication.onAppendReply(from, request, reply);
    }

    @Override
    public AppendReply onSnapshot(AppendEntries request, Snapshot snapshot) {
        return snapshots.onSnapshot(request, snapshot);
    }

    @Override
    public void onCommand(String command) {
        replication.onCommand(command);
    }
}
