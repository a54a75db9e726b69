package io.ringleader.node.persist;

import io.ringleader.loop.Loop;
import io.ringleader.storage.WatchedDisk;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.util.function.Consumer;

/**
 * Lets the {@link WatchedDisk} check its files once a second.
 *
 * @param loop the read loop, for which no sync waits
 * @param onSnapshotGone called at each check until the snapshot is written again
 */
public record FileChecks(Loop loop, WatchedDisk disk, Consumer<SnapshotId> onSnapshotGone) {
    private static final long INTERVAL_NANOS = 1_000_000_000L;

    public void start() {
        disk.watch();
        loop.execute(this::check);
    }

    private void check() {
        disk.check().forEach(onSnapshotGone);
        if (!disk.isLost()) {
            loop.schedule(INTERVAL_NANOS, this::check);
        }
    }
}
