package io.ringleader.storage.snapshot;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Configuration;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes one snapshot file. The snapshot exists once {@link #commit} has returned. After a failure, call
 * {@link #abort}: the node can continue, because nothing depends on the file yet. This class is not thread-safe.
 */
public final class SnapshotWriter extends TemporarySnapshot {
    private final byte[] block;
    private final CRC32C blocksCrc = new CRC32C();
    private int filled;
    private int blocks;
    private long payloadBytes;
    private long position;

    public SnapshotWriter(
            Disk disk, SnapshotId id, String target, String path, int blockBytes, Configuration configuration)
            throws IOException {
        super(disk, id, target, path);
        block = new byte[SnapshotFormat.BLOCK_HEADER_BYTES + blockBytes];
        ByteBuffer start = SnapshotFormat.start(id, blockBytes, configuration);
        position = start.capacity();
        try {
            write(0, start);
        } catch (IOException | RuntimeException failure) {
            abort();
            throw failure;
        }
    }

    /** Appends bytes to the payload. */
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int from = offset;
        int end = offset + length;
        while (from < end) {
            int count = Math.min(end - from, block.length - SnapshotFormat.BLOCK_HEADER_BYTES - filled);
            System.arraycopy(bytes, from, block, SnapshotFormat.BLOCK_HEADER_BYTES + filled, count);
            filled += count;
            from += count;
            if (filled == block.length - SnapshotFormat.BLOCK_HEADER_BYTES) {
                writeBlock();
            }
        }
    }

    /** Payload bytes written so far. */
    public long payloadBytes() {
        return payloadBytes + filled;
    }

    @Override
    public void commit() throws IOException {
        if (filled > 0) {
            writeBlock();
        }
        require(filled == 0, "the footer follows the whole payload");
        long fileBytes = position + SnapshotFormat.FOOTER_BYTES;
        write(position, SnapshotFormat.footer(new SnapshotFormat.Footer(fileBytes, payloadBytes, blocks, (int)
                blocksCrc.getValue())));
        super.commit();
    }

    private void writeBlock() throws IOException {
        int crc = SnapshotFormat.blockCrc(id, blocks, block, SnapshotFormat.BLOCK_HEADER_BYTES, filled);
        ByteBuffer bytes = ByteBuffer.wrap(block, 0, SnapshotFormat.BLOCK_HEADER_BYTES + filled);
        bytes.putInt(0, filled);
        bytes.putInt(Integer.BYTES, crc);
        write(position, bytes);
        SnapshotFormat.addBlockCrc(blocksCrc, crc);
        position += SnapshotFormat.BLOCK_HEADER_BYTES + filled;
        payloadBytes += filled;
        blocks = Math.incrementExact(blocks);
        filled = 0;
    }
}
