import io.ringleader.lab.project.*;
import io.ringleader.lab.project.Rules.*;
import io.ringleader.raft.Role;
import java.util.*;

/** Stage 4: a follower gets a snapshot. Keep this file, because a teacher grades stage 4 only if it exists. */
class Snapshots {
    private final Server server;
    private final Node node;

    Snapshots(Server server, Node node) {
        this.server = server;
        this.node = node;
    }

    /** The request continues the snapshot: its prevLogIndex and prevLogTerm name the snapshot's last entry. */
    AppendReply onSnapshot(AppendEntries request, Snapshot snapshot) {
        throw new UnsupportedOperationException("Write onSnapshot.");
    }
}
