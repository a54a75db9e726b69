package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.expect;

import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Knows which positions the write-ahead log has reached. If a log lacks a position that was once durable, it has been
 * reverted to an earlier state. The log loop adds positions, and any thread may ask.
 */
public final class LogPositions {
    private static final int SEGMENTS_MAX = 1_000;

    /**
     * The end of a durable record.
     *
     * @param segment the number of its segment; 0 if the log is empty
     * @param salt the salt of that segment
     */
    public record Position(long segment, long salt, long offset) {}

    /** For each segment before the newest: the end of its last record. */
    private final ConcurrentSkipListMap<Long, Position> ends = new ConcurrentSkipListMap<>();

    private volatile Position newest = new Position(0, 0, 0);

    /**
     * Adds the ends of segments that were deleted before this start. Suppose a node is reverted, and restarts a few times
     * before it meets another node. Each start begins a segment, so the log may already have deleted its own segment
     * with the number that the other node remembers.
     */
    void recall(List<Position> earlier) {
        earlier.forEach(end -> ends.put(end.segment(), end));
    }

    /** Returns the ends of the latest segments, the oldest first. Call this when the newest segment is complete. */
    List<Position> latestEnds(int count) {
        List<Position> all = Stream.concat(ends.values().stream(), Stream.of(newest))
                .filter(end -> end.segment() > 0)
                .toList();
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    void reach(Segment durable) {
        if (durable.sequence() != newest.segment()) {
            ends.put(newest.segment(), newest);
            ends.headMap(durable.sequence() - SEGMENTS_MAX).clear();
        }
        expect(
                durable.sequence() != newest.segment() || durable.end() > newest.offset(),
                "the position of the log only grows");
        newest = new Position(durable.sequence(), durable.salt(), durable.end());
    }

    public Position newest() {
        return newest;
    }

    /**
     * Returns whether the log has certainly never reached the position. Suppose a copy of the log ends in segment 7,
     * and both the original and the copy go on with a segment 8: then the salts of these two segments differ. Returns
     * false if the segment is so old that the log has forgotten its end.
     */
    public boolean lacks(Position position) {
        Position last = newest;
        Position end = position.segment() == last.segment() ? last : ends.get(position.segment());
        return position.segment() > last.segment()
                || (end != null && (end.salt() != position.salt() || end.offset() < position.offset()));
    }
}
