package io.ringleader.lab.faults.power;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A flush of the disk's cache, with the writes that it made durable.
 *
 * @param position where the flush is in QEMU's record of the disk. Positions are the clock of the test
 */
record Flush(long position, List<Write> writes) {
    static final int SECTOR_BYTES = 512;
    private static final long FLUSH_FLAG = 1;
    /** The first bytes of the blocks that begin and commit a transaction in the journal of ext4. */
    private static final int JOURNAL_MAGIC = 0xc03b3998;

    record Write(long offset, ByteBuffer bytes) {
        /** Splits the write, unless it has the superblock: Linux does not mount ext4 with a torn superblock. */
        private List<Write> sectors() {
            if (offset == 0) {
                return List.of(this);
            }
            List<Write> sectors = new ArrayList<>();
            for (int at = 0; at < bytes.limit(); at += SECTOR_BYTES) {
                sectors.add(new Write(offset + at, bytes.slice(at, SECTOR_BYTES)));
            }
            return sectors;
        }
    }

    /** What a disk loses of its cache when the power fails. */
    enum Loss {
        EVERYTHING,
        SOME_WRITES,
        SOME_SECTORS,
        NOTHING
    }

    /**
     * Parses a record in the format of Linux's dm-log-writes. After the superblock, each entry has one sector with its
     * header, and then the sectors that were written. The writes after the last flush are left out.
     */
    static List<Flush> parse(byte[] record) {
        ByteBuffer bytes = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
        List<Flush> flushes = new ArrayList<>();
        List<Write> cached = new ArrayList<>();
        int at = SECTOR_BYTES;
        while (at < record.length) {
            long offset = bytes.getLong(at) * SECTOR_BYTES;
            int length = Math.toIntExact(bytes.getLong(at + 8) * SECTOR_BYTES);
            if (bytes.getLong(at + 16) == FLUSH_FLAG) {
                flushes.add(new Flush(at, List.copyOf(cached)));
                cached.clear();
            } else {
                cached.add(new Write(offset, bytes.slice(at + SECTOR_BYTES, length)));
            }
            at += SECTOR_BYTES + length;
        }
        return flushes;
    }

    /** Returns the writes that reach the disk if the power fails before this flush is complete. */
    List<Write> survivors(Loss loss, Random random) {
        return switch (loss) {
            case EVERYTHING -> List.of();
            case SOME_WRITES ->
                writes.stream().filter(write -> random.nextBoolean()).toList();
            case SOME_SECTORS ->
                writes.stream()
                        .flatMap(write -> write.sectors().stream())
                        .filter(sector -> random.nextInt(4) > 0)
                        .toList();
            case NOTHING -> writes;
        };
    }

    /** Returns whether the file system writes its journal, as it does when a file gets a name or grows. */
    boolean writesJournal() {
        return writes.stream().anyMatch(write -> write.bytes().getInt(0) == JOURNAL_MAGIC);
    }
}
