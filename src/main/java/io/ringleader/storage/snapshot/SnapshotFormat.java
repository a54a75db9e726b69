package io.ringleader.storage.snapshot;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The format of a snapshot file (big-endian): a header, the configuration of the group at the snapshot, blocks, and a
 * footer. A file without the right footer is not a snapshot. See "Snapshot file" in docs/formats.md.
 */
public final class SnapshotFormat {
    public static final int HEADER_BYTES = 48;
    static final int BLOCK_HEADER_BYTES = 8;
    public static final int FOOTER_BYTES = 40;
    static final int MAX_BLOCK_BYTES = 64 * 1024 * 1024;
    private static final long MAGIC = 0x52494e47534e500aL; // "RINGSNP\n"
    private static final long FOOTER_MAGIC = 0x52494e47454e440aL; // "RINGEND\n"
    private static final int VERSION = 2;
    private static final int SEED_BYTES = 28;

    /** The content of the footer. */
    public record Footer(long fileBytes, long payloadBytes, int blocks, int blocksCrc) {}

    private SnapshotFormat() {}

    /** Header and configuration. */
    public static ByteBuffer start(SnapshotId id, int blockBytes, Configuration configuration) {
        byte[] voters = configuration.encode();
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES + voters.length);
        header.putLong(0, MAGIC);
        header.putInt(8, VERSION);
        header.putInt(16, id.group());
        header.putInt(20, blockBytes);
        header.putLong(24, id.point().index());
        header.putLong(32, id.point().term());
        header.putInt(40, voters.length);
        header.putInt(44, crc(voters, 0, voters.length));
        header.putInt(12, headerCrc(header));
        header.put(HEADER_BYTES, voters);
        return header;
    }

    /**
     * Checks that these bytes are the header of this snapshot. Returns the error, or nothing.
     *
     * @param file the path, for messages
     * @throws OtherReleaseException if these bytes are the header of another version. The checksum, which is at the
     *     same place in all versions, proves that the header is undamaged
     */
    static Optional<String> headerDefect(ByteBuffer header, SnapshotId id, String file) throws OtherReleaseException {
        if (header.getLong(0) != MAGIC) {
            return Optional.of(String.format("It begins with %016x and not with %016x.", header.getLong(0), MAGIC));
        }
        if (header.getInt(12) != headerCrc(header)) {
            return Optional.of(String.format(
                    "The header has checksum %08x where its bytes give %08x.", header.getInt(12), headerCrc(header)));
        }
        OtherReleaseException.requireVersion(file, header.getInt(8), VERSION);
        SnapshotId found = new SnapshotId(header.getInt(16), new SnapshotPoint(header.getLong(24), header.getLong(32)));
        if (!found.equals(id)) {
            return Optional.of("It holds " + found + " and not " + id + ".");
        }
        if (blockBytes(header) < 1 || blockBytes(header) > MAX_BLOCK_BYTES) {
            return Optional.of("It has blocks of up to " + blockBytes(header) + " bytes; this release reads up to "
                    + MAX_BLOCK_BYTES + ".");
        }
        return Optional.empty();
    }

    public static int blockBytes(ByteBuffer header) {
        return header.getInt(20);
    }

    static int configurationBytes(ByteBuffer header) {
        return header.getInt(40);
    }

    /** Checks that these bytes are the configuration that belongs to the header. Returns the error, or nothing. */
    static Optional<String> configurationDefect(ByteBuffer header, byte[] configuration) {
        return header.getInt(44) == crc(configuration, 0, configuration.length)
                ? Optional.empty()
                : Optional.of("The configuration does not have the checksum that the header gives.");
    }

    public static int headerCrc(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.array(), 0, 12);
        crc.update(header.array(), 16, HEADER_BYTES - 16);
        return (int) crc.getValue();
    }

    static int blockCrc(SnapshotId id, int number, byte[] bytes, int offset, int length) {
        ByteBuffer seed = ByteBuffer.allocate(SEED_BYTES);
        seed.putInt(id.group())
                .putLong(id.point().index())
                .putLong(id.point().term())
                .putInt(number)
                .putInt(length);
        CRC32C crc = new CRC32C();
        crc.update(seed.array());
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    public static ByteBuffer footer(Footer footer) {
        ByteBuffer bytes = ByteBuffer.allocate(FOOTER_BYTES);
        bytes.putLong(8, FOOTER_MAGIC);
        bytes.putLong(16, footer.fileBytes());
        bytes.putLong(24, footer.payloadBytes());
        bytes.putInt(32, footer.blocks());
        bytes.putInt(36, footer.blocksCrc());
        bytes.putInt(4, footerCrc(bytes));
        return bytes;
    }

    /** Checks that these bytes are the footer of a file of this size. Returns the error, or nothing. */
    public static Optional<String> footerDefect(ByteBuffer bytes, long fileBytes) {
        if (bytes.getInt(0) != 0 || bytes.getLong(8) != FOOTER_MAGIC || bytes.getInt(4) != footerCrc(bytes)) {
            return Optional.of("There is no valid footer at its end: the file is not whole.");
        }
        if (bytes.getLong(16) != fileBytes) {
            return Optional.of("It has " + fileBytes + " bytes where its footer says " + bytes.getLong(16) + ".");
        }
        return Optional.empty();
    }

    public static Footer decodeFooter(ByteBuffer bytes) {
        return new Footer(bytes.getLong(16), bytes.getLong(24), bytes.getInt(32), bytes.getInt(36));
    }

    /** Adds a block's checksum to the checksum over all blocks. */
    static void addBlockCrc(CRC32C blocks, int blockCrc) {
        blocks.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, blockCrc));
    }

    private static int footerCrc(ByteBuffer footer) {
        return crc(footer.array(), 8, FOOTER_BYTES - 8);
    }

    private static int crc(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
