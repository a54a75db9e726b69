package io.ringleader.storage.snapshot;

import io.ringleader.raft.Configuration;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Reads a snapshot: first the configuration, then the payload from start to end. It checks the checksum of each block
 * before it returns any byte of the block. At the end of the payload, it checks that the footer agrees with all blocks.
 * This class is not thread-safe.
 */
public class SnapshotReader implements Closeable {
    private final SnapshotId id;
    private final DiskFile file;
    private final String name;
    private final Configuration configuration;
    private final SnapshotFormat.Footer footer;
    private final CRC32C blocksCrc = new CRC32C();
    private final byte[] block;
    private int blockLength;
    private int taken;
    private int blocks;
    private long payloadBytes;
    private long position;

    /**
     * Checks the header, the configuration and the footer. If one of them is wrong, closes the file and throws an
     * exception.
     */
    public SnapshotReader(SnapshotId id, DiskFile file, String name) throws IOException {
        this.id = id;
        this.file = file;
        this.name = name;
        try {
            long size = file.size();
            if (size < SnapshotFormat.HEADER_BYTES + SnapshotFormat.FOOTER_BYTES) {
                throw new CorruptSnapshotException(
                        name, 0, "It has " + size + " bytes, less than a header and a footer.");
            }
            ByteBuffer header = read(0, SnapshotFormat.HEADER_BYTES);
            refuse(0, SnapshotFormat.headerDefect(header, id, name));
            byte[] voters = read(SnapshotFormat.HEADER_BYTES, SnapshotFormat.configurationBytes(header))
                    .array();
            refuse(SnapshotFormat.HEADER_BYTES, SnapshotFormat.configurationDefect(header, voters));
            configuration = Configuration.decode(voters, 0, voters.length);
            position = SnapshotFormat.HEADER_BYTES + (long) voters.length;
            ByteBuffer end = read(size - SnapshotFormat.FOOTER_BYTES, SnapshotFormat.FOOTER_BYTES);
            refuse(size - SnapshotFormat.FOOTER_BYTES, SnapshotFormat.footerDefect(end, size));
            footer = SnapshotFormat.decodeFooter(end);
            block = new byte[SnapshotFormat.blockBytes(header)];
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    /** The voters of the group at the snapshot. */
    public Configuration configuration() {
        return configuration;
    }

    /** The path of the file, for messages. */
    public String file() {
        return name;
    }

    /** Reads 1 to {@code length} bytes and returns how many. At the end, checks the footer and returns -1. */
    public int read(byte[] target, int offset, int length) throws IOException {
        if (taken == blockLength && !nextBlock()) {
            return -1;
        }
        int count = Math.min(length, blockLength - taken);
        System.arraycopy(block, taken, target, offset, count);
        taken += count;
        return count;
    }

    /** Reads and checks the rest of the payload. */
    void verifyRest() throws IOException {
        while (nextBlock()) {
            taken = blockLength;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private boolean nextBlock() throws IOException {
        long footerAt = footer.fileBytes() - SnapshotFormat.FOOTER_BYTES;
        if (position == footerAt) {
            boolean agrees = footer.blocks() == blocks
                    && footer.payloadBytes() == payloadBytes
                    && footer.blocksCrc() == (int) blocksCrc.getValue();
            if (!agrees) {
                throw new CorruptSnapshotException(
                        name, footerAt, "The footer does not agree with the " + blocks + " blocks before it.");
            }
            return false;
        }
        ByteBuffer head = read(position, SnapshotFormat.BLOCK_HEADER_BYTES);
        int length = head.getInt(0);
        if (length < 1 || length > block.length || position + SnapshotFormat.BLOCK_HEADER_BYTES + length > footerAt) {
            throw new CorruptSnapshotException(
                    name, position, "Block " + blocks + " claims a length of " + length + " bytes, which cannot be.");
        }
        ByteBuffer payload = ByteBuffer.wrap(block, 0, length);
        int count = file.read(position + SnapshotFormat.BLOCK_HEADER_BYTES, payload);
        if (count < length || head.getInt(Integer.BYTES) != SnapshotFormat.blockCrc(id, blocks, block, 0, length)) {
            throw new CorruptSnapshotException(
                    name,
                    position,
                    "Block " + blocks + " (" + length + " bytes) does not have the checksum that it states.");
        }
        SnapshotFormat.addBlockCrc(blocksCrc, head.getInt(Integer.BYTES));
        position += SnapshotFormat.BLOCK_HEADER_BYTES + length;
        payloadBytes += length;
        blocks++;
        blockLength = length;
        taken = 0;
        return true;
    }

    private ByteBuffer read(long at, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        int count = file.read(at, bytes);
        if (count != length) {
            throw new CorruptSnapshotException(name, at, "The file ends after " + count + " of " + length + " bytes.");
        }
        return bytes;
    }

    private void refuse(long at, Optional<String> defect) throws CorruptSnapshotException {
        if (defect.isPresent()) {
            throw new CorruptSnapshotException(name, at, defect.get());
        }
    }
}
