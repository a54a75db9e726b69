package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.require;

import java.util.Arrays;

/**
 * Remembers where the entries of one group are in the log. The entries have consecutive indexes. The <em>place</em> of
 * an entry is a single number of eight bytes: the segment, and the offset in the segment.
 */
final class EntryPlaces {
    /**
     * If an entry is still in the {@link RecordBuffer}, its place contains this value instead of the number of a
     * segment. The offset in such a place is the offset in the buffer.
     */
    static final long BUFFERED = 0;

    /**
     * The number of bits for the offset in a place. The offset is stored in units of {@link RecordFormat#ALIGNMENT}
     * bytes.
     */
    private static final int OFFSET_BITS = 28;

    private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;
    private static final int MIN_CAPACITY = 16;

    private long[] places = new long[MIN_CAPACITY];
    private int start;
    private int end;
    /** The index of the entry at {@link #start}. */
    private long first;

    static long place(long segment, long offset) {
        require(
                offset % RecordFormat.ALIGNMENT == 0 && offset / RecordFormat.ALIGNMENT <= OFFSET_MASK,
                "an offset fits into a place");
        return segment << OFFSET_BITS | offset / RecordFormat.ALIGNMENT;
    }

    static long segmentOf(long place) {
        return place >>> OFFSET_BITS;
    }

    static long offsetOf(long place) {
        return (place & OFFSET_MASK) * RecordFormat.ALIGNMENT;
    }

    boolean isEmpty() {
        return start == end;
    }

    /** Returns the segment of the first entry. */
    long firstSegment() {
        require(!isEmpty(), "only a group with entries has a first segment");
        return segmentOf(places[start]);
    }

    boolean has(long index) {
        return index >= first && index < first + (end - start);
    }

    long get(long index) {
        require(has(index), "the log has the place of each entry that it needs");
        return places[start + (int) (index - first)];
    }

    /** Adds an entry. It replaces all entries with the same or a higher index. */
    void add(long index, long place) {
        if (isEmpty()) {
            first = index;
        }
        require(index == first || has(index - 1), "the entries of a group have no gaps");
        end = start + (int) (index - first);
        if (end == places.length) {
            int count = end - start;
            long[] to = new long[Math.max(MIN_CAPACITY, count + count / 2)];
            System.arraycopy(places, start, to, 0, count);
            places = to;
            start = 0;
            end = count;
        }
        places[end++] = place;
    }

    /**
     * Called when the buffer was written to the segment, at the offset {@code bufferOffset}. Converts the places of the
     * entries from {@code fromIndex} on: they were places in the buffer, and become places in the segment.
     */
    void written(long fromIndex, long segment, long bufferOffset) {
        for (int i = start + (int) Math.max(0, fromIndex - first); i < end; i++) {
            require(segmentOf(places[i]) == BUFFERED, "an entry is written once");
            places[i] = place(segment, bufferOffset + offsetOf(places[i]));
            require(
                    i == start || (segmentOf(places[i - 1]) != BUFFERED && places[i - 1] < places[i]),
                    "entries are written in order");
        }
    }

    /**
     * Returns the index of the last entry that is in this segment and not after {@code lastIndex}, or 0 if there is
     * none. The segment must be the oldest one of the log.
     */
    long lastIn(long segment, long lastIndex) {
        int position = start;
        while (position < end && segmentOf(places[position]) == segment && first + (position - start) <= lastIndex) {
            position++;
        }
        return position == start ? 0 : first + (position - start) - 1;
    }

    /** Forgets the entries up to the index. */
    void discardTo(long index) {
        int count = (int) Math.min(end - start, Math.max(0, index + 1 - first));
        start += count;
        first += count;
        if (places.length > MIN_CAPACITY && end - start < places.length / 4) {
            places = Arrays.copyOfRange(places, start, Math.max(end, start + MIN_CAPACITY));
            end -= start;
            start = 0;
        }
    }

    void clear() {
        discardTo(Long.MAX_VALUE - 1);
    }
}
