package io.ringleader.node.replica;

import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.node.persist.SnapshotKeeper.Received;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DiskWork;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a received snapshot that does not fit into the heap beside the old items of its replica. The file is verified and
 * durable already. The store drops the old items, and then the snapshot loop loads the file. Meanwhile the replica votes and
 * appends entries, but applies and reads nothing. Raft learns of the snapshot only afterwards, so the old snapshot and the log
 * stay on disk until then.
 */
record SnapshotLoads(GroupTable groups, ApplyQueue applyQueue, RaftLoopOutputs links, Loop loop, Listener listener) {
    private static final Logger log = LoggerFactory.getLogger(SnapshotLoads.class);

    /** See {@link GroupSnapshots#onChunkStored}. */
    interface Listener {
        void onChunkStored(int partition, SnapshotPoint point, Optional<Received> received);
    }

    void begin(PartitionGroup group, SnapshotPoint point) {
        if (group.raft.commitIndex() >= point.index()) {
            group.snapshots.onChunkStored(point, Optional.empty()); // Raft answers the repeated chunk by itself
            return;
        }
        Marks.reached("a replica drops its items to load a snapshot");
        log.info("Partition {}: the old items are dropped to make room for the snapshot at {}", group.partition, point);
        applyQueue.restart(group, group.cursor.passed());
        group.cursor.detach(Long.MAX_VALUE);
        applyQueue.add(store -> {
            store.makeRoom(group.partition);
            loop.execute(() -> load(group, point));
        });
    }

    private void load(PartitionGroup group, SnapshotPoint point) {
        if (groups.has(group)) {
            links.snapshots().run(files -> {
                Optional<Received> received = files.loadReceived(group.partition, point);
                loop.execute(() -> onLoaded(group, point, received));
            });
        }
    }

    private void onLoaded(PartitionGroup group, SnapshotPoint point, Optional<Received> received) {
        if (received.isEmpty()) {
            loop.schedule(DiskWork.AGAIN_NANOS, () -> load(group, point));
        } else if (groups.has(group)) {
            listener.onChunkStored(group.partition, point, received);
            if (!group.raft.snapshot().equals(point)) {
                // Raft has got the entries meanwhile, or leads. The store needs the snapshot anyway.
                applyQueue.replace(
                        group, group.snapshots.takeLoaded().orElseThrow().store(), point);
                group.cursor.detach(point.index());
            }
        }
    }
}
