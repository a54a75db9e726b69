package io.ringleader.lab.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One file of a {@link MemoryDisk}: the bytes that a read returns, and the bytes that would survive a power loss. A
 * sector that was never written contains only zeros.
 */
final class SectorFile {
    static final int SECTOR_BYTES = 512;
    private static final byte[] ZERO_SECTOR = new byte[SECTOR_BYTES];
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(1 << 20);

    /**
     * The place to which a misdirected write goes.
     *
     * @param sector the number of the sector that the write changes first. The write continues with the next sectors
     */
    record Place(SectorFile file, long sector) {}

    /**
     * Sectors that the last sync reported as durable, but that will be lost at the next sync.
     *
     * @param before the old contents of these sectors
     * @param lost the new contents of these sectors
     * @param instead the place to which the device writes the new contents; null if they are lost
     */
    private record Pending(Map<Long, byte[]> before, Map<Long, byte[]> lost, Place instead) {}

    private Map<Long, byte[]> current = new HashMap<>();
    private Map<Long, byte[]> durable = new HashMap<>();
    /** For each unsynced sector, every content that was written to it since the last sync. */
    private final Map<Long, List<byte[]>> unsynced = new TreeMap<>();
    /** The sectors that the last sync wrote. A sync that had nothing to write does not count. */
    private final Set<Long> lastSynced = new TreeSet<>();
    /**
     * Sectors that do not have the bytes that were written to them. A sector leaves this map when it is written again.
     */
    private final Map<Long, Damage.Kind> damaged = new TreeMap<>();

    private Pending pending;
    private long size;
    private long durableSize;
    /** The largest size that the file has ever had. Sectors beyond it were never written. */
    private long largestSize;

    /** The newest name of the file. Only the {@link DirectoryTree} changes this field. */
    String path;
    /** 0 until {@link MemoryDisk#stamp} numbers the file. */
    long inode;

    long size() {
        return size;
    }

    int get(long position, ByteBuffer target) {
        int count = (int) Math.max(0, Math.min(target.remaining(), size - position));
        for (int done = 0; done < count; ) {
            long at = position + done;
            int inSector = (int) (at % SECTOR_BYTES);
            int length = Math.min(SECTOR_BYTES - inSector, count - done);
            target.put(current.getOrDefault(at / SECTOR_BYTES, ZERO_SECTOR), inSector, length);
            done += length;
        }
        return count;
    }

    void put(long position, ByteBuffer source) {
        long at = position;
        if (position >= Math.max(size, largestSize) && isZero(source)) {
            at += source.remaining(); // the log fills each new segment with zeros, which need no sectors
            source.position(source.limit());
        }
        while (source.hasRemaining()) {
            long sector = at / SECTOR_BYTES;
            int inSector = (int) (at % SECTOR_BYTES);
            int length = Math.min(SECTOR_BYTES - inSector, source.remaining());
            byte[] bytes = current.getOrDefault(sector, ZERO_SECTOR).clone();
            source.get(bytes, inSector, length);
            putSector(sector, bytes);
            at += length;
        }
        size = Math.max(size, at);
        largestSize = Math.max(largestSize, size);
    }

    private static boolean isZero(ByteBuffer bytes) {
        return bytes.remaining() <= ZEROS.capacity() && bytes.equals(ZEROS.slice(0, bytes.remaining()));
    }

    void cut(long newSize) {
        long firstGone = Math.ceilDiv(newSize, SECTOR_BYTES);
        for (long sector : List.copyOf(current.keySet())) {
            if (sector >= firstGone) {
                putSector(sector, ZERO_SECTOR.clone());
            }
        }
        damaged.keySet().removeIf(sector -> sector >= firstGone);
        int inSector = (int) (newSize % SECTOR_BYTES);
        byte[] partial = current.get(newSize / SECTOR_BYTES);
        if (inSector > 0 && partial != null) {
            byte[] bytes = partial.clone();
            Arrays.fill(bytes, inSector, SECTOR_BYTES, (byte) 0);
            putSector(newSize / SECTOR_BYTES, bytes);
        }
        size = newSize;
    }

    void sync() {
        Map<Long, byte[]> written = takeUnsynced();
        if (written.isEmpty()) {
            return;
        }
        durable.putAll(written);
        damaged.keySet().removeAll(written.keySet());
        lastSynced.clear();
        lastSynced.addAll(written.keySet());
        settlePending();
    }

    /**
     * Lets a sync report success, although the device does not write the bytes to their place. The page cache treats
     * the bytes as durable, and drops them. So the next read gets the old content from the device.
     *
     * @param instead the place to which the device writes the bytes; null if the bytes are lost
     */
    void syncNowhere(Place instead) {
        Map<Long, byte[]> lost = takeUnsynced();
        lastSynced.clear();
        lastSynced.addAll(lost.keySet());
        lose(lost, durable, instead);
    }

    /**
     * Lets a sync report success, although the device does not write the bytes to their place. At first, reads still
     * return the new content. After a later sync of this file, they return the old content. If the later sync writes
     * some of the sectors again, these sectors are not lost.
     *
     * @param instead the place to which the device writes the bytes; null if the bytes are lost
     */
    void syncNowhereOnceFollowed(Place instead) {
        Map<Long, byte[]> before = new HashMap<>();
        unsynced.keySet().forEach(sector -> before.put(sector, durable.getOrDefault(sector, ZERO_SECTOR)));
        Map<Long, byte[]> lost = new TreeMap<>();
        unsynced.keySet().forEach(sector -> lost.put(sector, current.get(sector)));
        sync();
        pending = new Pending(before, lost, instead);
    }

    private void settlePending() {
        if (pending != null) {
            Pending settled = pending;
            pending = null;
            settled.lost().keySet().removeAll(lastSynced);
            lose(settled.lost(), settled.before(), settled.instead());
        }
    }

    private void lose(Map<Long, byte[]> lost, Map<Long, byte[]> before, Place instead) {
        lost.forEach((sector, bytes) -> {
            byte[] old = before.getOrDefault(sector, ZERO_SECTOR);
            durable.put(sector, old);
            current.put(sector, old);
            if (!Arrays.equals(old, bytes)) {
                damaged.put(sector, instead == null ? Damage.Kind.LOST_WRITE : Damage.Kind.MISDIRECTED_WRITE);
            }
        });
        if (instead != null && !lost.isEmpty()) {
            long first = lost.keySet().iterator().next();
            lost.forEach((sector, bytes) ->
                    instead.file().strike(instead.sector() + sector - first, bytes, Damage.Kind.MISDIRECTED_WRITE));
        }
    }

    /**
     * Lets a sync fail. A random part of the sectors becomes durable, but the page cache treats all of them as durable.
     * So a later sync does not write them again.
     */
    void failSync(Random random) {
        settleAtRandom(random);
        durableSize = size;
    }

    void powerLoss(Random random) {
        settleAtRandom(random);
        durableSize = random.nextBoolean() ? size : durableSize;
        size = durableSize;
        current = new HashMap<>(durable);
    }

    boolean isAboutToLoseWrites() {
        return pending != null;
    }

    void loseNoWrites() {
        pending = null;
    }

    // ---- damage, unnoticed by anyone

    /** Overwrites bytes both on the device and in the page cache, but syncs no other bytes of the file. */
    void damage(long offset, byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        long at = offset;
        while (source.hasRemaining()) {
            long sector = at / SECTOR_BYTES;
            int inSector = (int) (at % SECTOR_BYTES);
            int length = Math.min(SECTOR_BYTES - inSector, source.remaining());
            byte[] changed = durable.getOrDefault(sector, ZERO_SECTOR).clone();
            source.get(source.position(), changed, inSector, length);
            if (unsynced.containsKey(sector)) {
                byte[] inMemory = current.get(sector).clone();
                source.get(source.position(), inMemory, inSector, length);
                putSector(sector, inMemory);
            }
            source.position(source.position() + length);
            size = Math.max(size, at + length);
            durableSize = Math.max(durableSize, at + length);
            strike(sector, changed, Damage.Kind.BIT_ROT);
            at += length;
        }
    }

    private void strike(long sector, byte[] bytes, Damage.Kind kind) {
        if (sector * SECTOR_BYTES >= size) {
            // The file was cut, and this sector is beyond its new end.
            return;
        }
        durable.put(sector, bytes);
        if (!unsynced.containsKey(sector)) {
            current.put(sector, bytes);
        }
        damaged.put(sector, kind);
    }

    /** Makes the sector unreadable until it is written again. */
    void breakSector(long sector) {
        damaged.put(sector, Damage.Kind.UNREADABLE);
    }

    /**
     * Returns whether one of these bytes is unreadable. Bytes that were written after the damage are in the page cache
     * and can be read.
     */
    boolean isUnreadable(long position, long length) {
        for (Map.Entry<Long, Damage.Kind> each : damaged.entrySet()) {
            long from = each.getKey() * SECTOR_BYTES;
            if (each.getValue() == Damage.Kind.UNREADABLE
                    && from < position + length
                    && position < from + SECTOR_BYTES
                    && !unsynced.containsKey(each.getKey())) {
                return true;
            }
        }
        return false;
    }

    Map<Long, Damage.Kind> damaged() {
        return damaged;
    }

    int unsyncedSectors() {
        return unsynced.size();
    }

    /**
     * Returns the numbers of the durable sectors that are not all zeros, in order.
     *
     * @param sparingLastSync whether to leave out the sectors that the last sync wrote
     */
    List<Long> sectorsWithData(boolean sparingLastSync) {
        return durable.entrySet().stream()
                .filter(sector -> !Arrays.equals(sector.getValue(), ZERO_SECTOR))
                .map(Map.Entry::getKey)
                .filter(sector -> !unsynced.containsKey(sector) && sector * SECTOR_BYTES < durableSize)
                .filter(sector -> !sparingLastSync || !lastSynced.contains(sector))
                .sorted()
                .toList();
    }

    /** Cuts the file, or extends it with zeros. The new size is durable at once. */
    void resize(long newSize) {
        cut(newSize);
        sync();
    }

    /** Returns a copy with the same bytes. In the copy, all bytes are durable. */
    SectorFile copy() {
        SectorFile copy = new SectorFile();
        // The arrays of the sectors are never changed, so both files can share them.
        copy.current = new HashMap<>(current);
        copy.durable = new HashMap<>(current);
        copy.size = size;
        copy.durableSize = size;
        copy.largestSize = largestSize;
        return copy;
    }

    private Map<Long, byte[]> takeUnsynced() {
        durableSize = size;
        Map<Long, byte[]> taken = new TreeMap<>();
        unsynced.keySet().forEach(sector -> taken.put(sector, current.get(sector)));
        unsynced.clear();
        return taken;
    }

    private void settleAtRandom(Random random) {
        unsynced.forEach((sector, versions) -> {
            int choice = random.nextInt(versions.size() + 1);
            if (choice > 0) {
                durable.put(sector, versions.get(choice - 1));
                damaged.remove(sector);
            }
        });
        unsynced.clear();
    }

    private void putSector(long sector, byte[] bytes) {
        boolean stillZero = !current.containsKey(sector) && !durable.containsKey(sector);
        if (stillZero && Arrays.equals(bytes, ZERO_SECTOR)) {
            // A sector that was never written is zero anyway. So zeros in it need no memory.
            return;
        }
        current.put(sector, bytes);
        unsynced.computeIfAbsent(sector, _ -> new ArrayList<>()).add(bytes);
    }
}
