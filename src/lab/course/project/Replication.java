import io.ringleader.lab.project.*;
import io.ringleader.lab.project.Rules.*;
import io.ringleader.raft.Role;
import java.util.*;

/** Heartbeats, and from stage 2 on the log. Its methods reach the other class as node.election. */
class Replication {
    private final Server server;
    private final Node node;

    Replication(Server server, Node node) {
        this.server = server;
        this.node = node;
    }

    /** Called every 10 ms, in every role. */
    void tick() {
        // TODO
    }

    AppendReply onAppendEntries(AppendEntries request) {
        throw new UnsupportedOperationException("Write onAppendEntries.");
    }

    /** Server "from" has answered a request of this server, perhaps a request of an earlier term. */
    void onAppendReply(int from, AppendEntries request, AppendReply reply) {
        // TODO
    }

    /** A client has sent a command. Called only on a leader, and only from stage 2 on. */
    void onCommand(String command) {
        // TODO
    }
}
