package io.ringleader.storage.snapshot;

import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Receives a snapshot file from a peer in chunks, in order. The transfer may pause, and continues at
 * {@link #nextOffset}. After a restart of the node, the transfer begins again with the first byte, because the received
 * bytes may not be durable. This class is not thread-safe.
 */
public final class SnapshotReceiver extends TemporarySnapshot {
    private long nextOffset;

    SnapshotReceiver(Disk disk, SnapshotId id, String target, String path) throws IOException {
        super(disk, id, target, path);
    }

    /** The offset in the file of the next missing byte. */
    public long nextOffset() {
        return nextOffset;
    }

    /**
     * Writes a chunk if it begins at the next missing byte. Otherwise ignores the chunk, which came twice or too early.
     *
     * @return the offset of the next missing byte, for the reply to the sender
     */
    public long append(long offset, byte[] chunk, int from, int length) throws IOException {
        if (offset == nextOffset) {
            write(offset, ByteBuffer.wrap(chunk, from, length));
            nextOffset += length;
        }
        return nextOffset;
    }

    /**
     * Checks the whole file. If it is undamaged, makes it durable and gives it its final name.
     *
     * @throws CorruptSnapshotException if the file is damaged; then it is deleted, and the transfer must begin again
     * @throws OtherReleaseException if the peer's release writes another format; then the file is deleted, too
     */
    @Override
    public void commit() throws IOException {
        try {
            verify();
        } catch (CorruptSnapshotException | OtherReleaseException useless) {
            abort();
            throw useless;
        }
        super.commit();
    }
}
