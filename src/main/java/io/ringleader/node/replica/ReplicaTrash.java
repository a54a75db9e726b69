package io.ringleader.node.replica;

import io.ringleader.loop.Loop;
import io.ringleader.storage.trash.Trash;
import io.ringleader.storage.wal.StoredReplica;
import java.util.Optional;

/**
 * Puts the state of a replica into the {@link Trash} before the node gives up its files. The log loop finds the entries,
 * and the snapshot loop copies them.
 */
record ReplicaTrash(RaftLoopOutputs links, GroupCommit groupCommit, Loop loop) {
    /**
     * Runs {@code giveUp} on the raft loop when the trash has the state, or has no room for it. The actions of one
     * replica run in the order of the calls.
     *
     * @param lastIndex the trash needs no entries after this index
     * @param later runs instead of {@code giveUp} if the process has no file descriptor left
     */
    void keep(PartitionGroup group, Trash.Loss loss, long lastIndex, Runnable giveUp, Runnable later) {
        Trash trash = links.trash();
        if (!trash.isOn()) {
            giveUp.run();
            return;
        }
        int partition = group.partition;
        long commitIndex = group.raft.commitIndex();

        groupCommit.whenDurable(
                groupCommit.token(),
                () -> links.log().run(writer -> {
                    Optional<StoredReplica> found = writer.locateReplica(partition, lastIndex);
                    links.snapshots().loop().execute(() -> {
                        boolean isDone = found.isEmpty() || trash.keep(loss, found.get(), commitIndex);
                        loop.execute(isDone ? giveUp : later);
                    });
                }));
    }
}
