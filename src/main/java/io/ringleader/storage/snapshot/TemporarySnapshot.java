package io.ringleader.storage.snapshot;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.mark.Marks;
import io.ringleader.storage.disk.Directories;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A snapshot file that has a temporary name until it is complete and durable. The file is synced again and again while
 * it grows. A single sync at the end would take long, and the syncs of the log on the same disk would have to wait for
 * it. This class is not thread-safe.
 */
public abstract class TemporarySnapshot implements Closeable {
    private static final int SYNC_BYTES = 1 << 20;

    final SnapshotId id;
    private final Disk disk;
    private final String path;
    private final String target;
    private final String directory;
    private final DiskFile file;
    private boolean open = true;
    private long unsyncedBytes;
    private long writtenBytes;

    /** @param target the final path of the file */
    TemporarySnapshot(Disk disk, SnapshotId id, String target, String path) throws IOException {
        this.disk = disk;
        this.id = id;
        this.target = target;
        this.path = path;
        directory = target.substring(0, target.lastIndexOf('/'));
        Directories.createDurably(disk, directory);
        if (disk.exists(path)) {
            disk.delete(path);
        }
        file = disk.create(path);
    }

    /** Reads the whole file and checks it. */
    final void verify() throws IOException {
        requireOpen();
        try (SnapshotReader reader = new SnapshotReader(id, disk.open(path), disk.describe(path))) {
            reader.verifyRest();
        }
    }

    final void write(long position, ByteBuffer bytes) throws IOException {
        requireOpen();
        require(position == writtenBytes, "a snapshot file is written without gaps or overlaps");
        unsyncedBytes += bytes.remaining();
        long end = position + bytes.remaining();
        file.write(position, bytes);
        writtenBytes = end;
        if (unsyncedBytes >= Marks.size("bytes of a snapshot between two syncs", 256, SYNC_BYTES)) {
            file.sync();
            unsyncedBytes = 0;
        }
    }

    /**
     * Makes the snapshot durable and gives it its final name. The content is synced before the file is renamed. So a
     * power loss never leaves a file that has the final name but not the whole content. Older snapshots of the group
     * stay until {@link SnapshotFiles#deleteOlder} deletes them.
     */
    public void commit() throws IOException {
        requireOpen();
        file.sync();
        file.close();
        disk.rename(path, target);
        open = false;
        disk.syncDirectory(directory);
    }

    /** Gives up and deletes the file. Does nothing after a commit. */
    public final void abort() throws IOException {
        if (open) {
            open = false;
            file.close();
            if (disk.exists(path)) {
                disk.delete(path);
            }
        }
    }

    @Override
    public final void close() throws IOException {
        abort();
    }

    private void requireOpen() {
        require(open, "nobody uses a snapshot file after its commit or abort");
    }
}
