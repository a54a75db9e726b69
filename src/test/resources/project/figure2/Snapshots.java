import io.ringleader.lab.project.*;
import io.ringleader.lab.project.Rules.*;

/** Snapshots as in Figure 13, in one chunk. */
class Snapshots {
    private final Server server;
    private final Node node;

    Snapshots(Server server, Node node) {
        this.server = server;
        this.node = node;
    }

    AppendReply onSnapshot(AppendEntries request, Snapshot snapshot) {
        node.election.seeTerm(request.term());
        if (request.term() == server.currentTerm && !node.replication.has(snapshot.index(), snapshot.term())) {
            server.log.replaceBy(snapshot);
            server.save();
        }
        return node.replication.onAppendEntries(request);
    }
}
