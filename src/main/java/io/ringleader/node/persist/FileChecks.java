package io.ringleader.node.persist;

import io.ringleader.loop.Loop;
import io.ringleader.storage.WatchedDisk;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets the {@link WatchedDisk} check its files once a second.
 *
 * @param loop the read loop, for which no sync waits
 * @param onSnapshotsGone called at each check while snapshots are missing, and then once with an empty list
 */
public record FileChecks(Loop loop, WatchedDisk disk, Consumer<List<SnapshotId>> onSnapshotsGone) {
    private static final long INTERVAL_NANOS = 1_000_000_000L;
    /** A node that writes its missing snapshots within this time refuses no writes. */
    private static final long REWRITE_NANOS = 500_000_000L;

    public void start() {
        disk.watch();
        loop.execute(() -> check(false));
    }

    private void check(boolean wereGone) {
        List<SnapshotId> gone = disk.check();
        boolean areGone = !gone.isEmpty();
        if (areGone || wereGone) {
            onSnapshotsGone.accept(gone);
        }
        if (!disk.isLost()) {
            loop.schedule(areGone ? REWRITE_NANOS : INTERVAL_NANOS, () -> check(areGone));
        }
    }
}
