package io.ringleader.lab.sim;

import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.disk.NoDescriptorException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Plans the faults of a {@link MemoryDisk}. A fault happens when a file is used. Each method with {@code Next} in its
 * name plans a fault that happens only once. All other faults last until you replace them or call {@link #clear}. All
 * random choices follow from the seed of the disk.
 *
 * <p>Until a sync, written bytes are only in the page cache. So the device loses or misdirects a write at the sync, not
 * before.
 */
public final class DiskFaults {
    /**
     * {@link #loseNextSyncOnceFollowed} waits for a sync of at least this many sectors. The next append to the file
     * writes some of these sectors again, which repairs them. If the sync had only one or two sectors, the append could
     * repair all of them, and the fault would have no effect.
     */
    private static final int MIN_SECTORS_ONCE_FOLLOWED = 3;

    /** A range of bytes of a file that is being read or written. */
    public record Access(String path, long offset, long length) {}

    /**
     * The place to which a misdirected write goes. The write begins at the start of the sector that contains the
     * offset.
     */
    public record Target(String path, long offset) {}

    /**
     * A planned fault: the next sync of a matching file reports success, but does not write the bytes to their place.
     *
     * @param instead the place to which the device writes the bytes; empty if the bytes are lost
     * @param onceFollowed whether reads still return the new bytes until a later sync of the file
     */
    private record Lie(Predicate<String> paths, Optional<Target> instead, boolean onceFollowed) {}

    private final Random random;
    private final LongSupplier usedBytes;
    private Predicate<String> failingSyncs;
    private Predicate<Access> failingReads;
    private Predicate<Access> failingWrites;
    private Predicate<String> flippedRead;
    private long flippedOffset;
    private int flippedBit;
    private Lie lie;
    private long capacityBytes;

    private boolean descriptorsGone;
    private long hits;

    DiskFaults(Random random, LongSupplier usedBytes) {
        this.random = random;
        this.usedBytes = usedBytes;
        clear();
    }

    /** Returns a condition that holds only the first time that the given condition holds. */
    public static <T> Predicate<T> once(Predicate<T> condition) {
        AtomicBoolean hasHeld = new AtomicBoolean();
        return each -> condition.test(each) && !hasHeld.getAndSet(true);
    }

    /** Cancels all planned faults. Bytes that are already damaged stay damaged. */
    public void clear() {
        failingSyncs = path -> false;
        failingReads = access -> false;
        failingWrites = access -> false;
        flippedRead = null;
        lie = null;
        capacityBytes = Long.MAX_VALUE;
        descriptorsGone = false;
    }

    /**
     * Lets every sync of a matching file or directory fail. If the sync of a file has failed, later syncs do not write
     * the same bytes again, as on Linux.
     */
    public void failSyncs(Predicate<String> paths) {
        failingSyncs = paths;
    }

    /** Lets every matching read fail with an input/output error. */
    public void failReads(Predicate<Access> reads) {
        failingReads = reads;
    }

    /** Lets every matching write fail with an input/output error, before the write has changed anything. */
    public void failWrites(Predicate<Access> writes) {
        failingWrites = writes;
    }

    /** Sets the size of the disk. A write that would exceed this size throws {@link DiskFullException}. */
    public void setCapacityBytes(long bytes) {
        capacityBytes = bytes;
    }

    /**
     * If {@code gone} is true, no file or directory can be opened any more ({@link NoDescriptorException}). Files that
     * are already open can still be used.
     */
    public void setDescriptorsGone(boolean gone) {
        descriptorsGone = gone;
    }

    /** Flips one bit in the next read of a matching file that has data. The stored bytes stay right. */
    public void flipInNextRead(Predicate<String> paths) {
        flippedRead = paths;
        flippedOffset = -1;
    }

    /** Flips one bit of this byte in the next read that covers it. The stored byte stays right. */
    public void flipInNextRead(String path, long offset, int bit) {
        flippedRead = path::equals;
        flippedOffset = offset;
        flippedBit = bit;
    }

    /** Lets the next sync of a matching file with unsynced bytes report success without writing them. */
    public void loseNextSync(Predicate<String> paths) {
        lie = new Lie(paths, Optional.empty(), false);
    }

    /** Lets the next sync of a matching file with unsynced bytes write them elsewhere and report success. */
    public void misdirectNextSync(Predicate<String> paths, Target instead) {
        lie = new Lie(paths, Optional.of(instead), false);
    }

    /**
     * Lets the next sync of several sectors of a matching file report success, although the device loses the bytes. At
     * first, reads still return the new bytes. After a later sync of the file, they return the old bytes.
     *
     * <p>A node can notice such a loss if its log has a later record, because this record proves that the disk had
     * reported the lost bytes as durable. Without a later record, the log looks as if the lost bytes had never been
     * written, see {@code docs/verification.md}.
     */
    public void loseNextSyncOnceFollowed(Predicate<String> paths) {
        lie = new Lie(paths, Optional.empty(), true);
    }

    /**
     * Lets the next sync of several sectors of a matching file report success, although the device writes the bytes
     * elsewhere. As with {@link #loseNextSyncOnceFollowed}, reads still return the new bytes until a later sync of the
     * file.
     */
    public void misdirectNextSyncOnceFollowed(Predicate<String> paths, Target instead) {
        lie = new Lie(paths, Optional.of(instead), true);
    }

    /**
     * Returns how many reads, writes and syncs have failed, or returned a wrong bit. Lost and misdirected writes do not
     * count, and neither do a full disk and missing descriptors.
     */
    public long hits() {
        return hits;
    }

    // ---- for the disk

    boolean isAboutToLie() {
        return lie != null;
    }

    void lieNoMore() {
        lie = null;
    }

    void beforeOpen(String path) throws NoDescriptorException {
        if (descriptorsGone) {
            throw new NoDescriptorException("Too many open files: " + path);
        }
    }

    void beforeRead(Access access, SectorFile content) throws IOException {
        if (failingReads.test(access) || content.isUnreadable(access.offset(), access.length())) {
            throw error(access.path());
        }
    }

    /**
     * Flips a bit in the bytes that were read, if this is planned.
     *
     * @param count the number of bytes that were read. They are in {@code target}, directly before its position
     */
    void afterRead(String path, long offset, ByteBuffer target, int count) {
        if (flippedRead == null || count == 0 || !flippedRead.test(path)) {
            return;
        }
        int start = target.position() - count;
        if (flippedOffset < 0) {
            int at = start + random.nextInt(count);
            for (int tried = 0; tried < count && target.get(at) == 0; tried++) {
                at = at + 1 < target.position() ? at + 1 : start;
            }
            flip(target, at, random.nextInt(Byte.SIZE));
        } else if (flippedOffset >= offset && flippedOffset < offset + count) {
            flip(target, start + (int) (flippedOffset - offset), flippedBit);
        }
    }

    private void flip(ByteBuffer target, int at, int bit) {
        target.put(at, (byte) (target.get(at) ^ 1 << bit));
        flippedRead = null;
        hits++;
    }

    void beforeWrite(Access access, long growthBytes) throws IOException {
        if (failingWrites.test(access)) {
            throw error(access.path());
        }
        if (capacityBytes < Long.MAX_VALUE && growthBytes > usableBytes()) {

            throw new DiskFullException("No space left on device: " + access.path());
        }
    }

    long usableBytes() {
        return Math.max(0, capacityBytes - usedBytes.getAsLong());
    }

    void syncDirectory(String path) throws IOException {
        if (failingSyncs.test(path)) {
            throw error(path);
        }
    }

    /**
     * Syncs a file, or carries out the fault that is planned for this sync.
     *
     * @param files finds a file by its path, or returns null if the file was deleted. A write that is misdirected to a
     *     deleted file is lost
     */
    void sync(String path, SectorFile content, Function<String, SectorFile> files) throws IOException {
        if (failingSyncs.test(path)) {
            content.failSync(random);
            throw error(path);
        }
        int needed = lie != null && lie.onceFollowed() ? MIN_SECTORS_ONCE_FOLLOWED : 1;
        if (lie == null || content.unsyncedSectors() < needed || !lie.paths().test(path)) {
            content.sync();
            return;
        }
        SectorFile.Place instead = null;
        if (lie.instead().isPresent()) {
            Target target = lie.instead().get();
            SectorFile file = files.apply(target.path());
            instead = file == null ? null : new SectorFile.Place(file, target.offset() / SectorFile.SECTOR_BYTES);
        }
        if (lie.onceFollowed()) {
            content.syncNowhereOnceFollowed(instead);
        } else {
            content.syncNowhere(instead);
        }
        lie = null;
    }

    private IOException error(String path) {
        hits++;
        return new IOException("Input/output error: " + path);
    }
}
