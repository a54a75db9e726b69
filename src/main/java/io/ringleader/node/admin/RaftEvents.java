package io.ringleader.node.admin;

import io.ringleader.gateway.session.WatchEventSender;
import io.ringleader.memcached.Administration.Topic;
import io.ringleader.node.Environment;
import io.ringleader.node.replica.RaftEventReporter;
import io.ringleader.node.replica.RaftHost;

/** Carries the events of {@code watch raft} from the raft loop to the client loop, while a watcher wants them. */
public final class RaftEvents {
    private RaftEvents() {}

    public static void connect(Environment env, RaftHost raft, WatchEventSender watchers) {
        RaftEventReporter.Listener listener =
                (wallMillis, event) -> env.clientLoop().execute(() -> watchers.publish(Topic.RAFT, wallMillis, event));
        watchers.onRaftWanted(
                wanted -> env.raftLoop().execute(() -> raft.watch().listen(wanted ? listener : null)));
    }
}
