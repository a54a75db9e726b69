package io.ringleader.raft;

import java.util.Arrays;

/**
 * Consecutive entries whose payloads are only on disk. Each entry takes four bytes of memory, which contain its type
 * and the length of its payload. The owner of this object knows the indexes and the terms of the entries.
 */
public final class ReleasedEntries {
    /**
     * The number of bits for the type of an entry. Each entry is packed into one {@code int}: the lowest bits contain
     * its type, and the other bits contain the length of its payload.
     */
    private static final int TYPE_BITS = 2;

    private static final int TYPE_MASK = (1 << TYPE_BITS) - 1;
    private static final int MIN_CAPACITY = 16;

    private int[] packed = new int[MIN_CAPACITY];
    private int start;
    private int end;

    /** Returns the number of entries. */
    public int count() {
        return end - start;
    }

    /** Returns the type of an entry. The first entry has the position 0. */
    public EntryType type(int position) {
        return EntryType.ofCode((byte) (packed[start + position] & TYPE_MASK));
    }

    /** Returns the length of the payload of an entry. */
    public int length(int position) {
        return packed[start + position] >>> TYPE_BITS;
    }

    /** Appends the type and the length of the entry. */
    public void add(Entry entry) {
        if (end == packed.length) {
            int count = count();
            int[] to = new int[Math.max(MIN_CAPACITY, count + count / 2)];
            System.arraycopy(packed, start, to, 0, count);
            packed = to;
            start = 0;
            end = count;
        }
        packed[end++] = entry.length() << TYPE_BITS | entry.type().code();
    }

    /** Removes this many entries from the beginning. */
    public void removeFirst(int count) {
        start += count;
        if (packed.length > MIN_CAPACITY && count() < packed.length / 4) {
            packed = Arrays.copyOfRange(packed, start, Math.max(end, start + MIN_CAPACITY));
            end -= start;
            start = 0;
        }
    }

    /** Removes the last entry. */
    public void removeLast() {
        end--;
    }
}
