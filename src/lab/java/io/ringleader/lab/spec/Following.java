package io.ringleader.lab.spec;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The reads that wait at a server that is not the leader. For these reads, the server sends {@code ReadIndex} messages
 * to its leader, which replies with a read index (thesis §6.4). Immutable.
 *
 * @param firstAsk the number of the first {@code ReadIndex} that the server has sent since it started, 0 if there is
 *     none
 * @param lastAsk the number of the last {@code ReadIndex} that it has sent
 * @param reads the waiting reads, by id
 */
record Following(long firstAsk, long lastAsk, SortedMap<Long, Read> reads) {
    private static final long UNKNOWN = Long.MAX_VALUE;

    /**
     * A read that waits.
     *
     * @param lastAsk the number of the last {@code ReadIndex} that was sent before the read arrived
     * @param mustSee the highest index that any server had committed when the read arrived
     * @param readIndex the lowest read index in the replies to all {@code ReadIndex} messages that were sent after the
     *     read arrived; {@link #UNKNOWN} if there is no such reply yet
     */
    record Read(long lastAsk, long mustSee, long readIndex) {
        boolean isAnswered() {
            return readIndex != UNKNOWN;
        }
    }

    static final Following NOT = new Following(0, 0, new TreeMap<>());

    Following asking(long ask) {
        return new Following(firstAsk == 0 ? ask : firstAsk, ask, reads);
    }

    /** Returns whether this server has sent the {@code ReadIndex} with this number since it started. */
    boolean hasAsked(long ask) {
        return firstAsk != 0 && firstAsk <= ask && ask <= lastAsk;
    }

    Following withRead(long readId, long mustSee) {
        return withRead(readId, mustSee, UNKNOWN);
    }

    /** Adds a read whose read index is known from a term report. A leader keeps such a read here, too. */
    Following withRead(long readId, long mustSee, long readIndex) {
        SortedMap<Long, Read> more = new TreeMap<>(reads);
        more.put(readId, new Read(lastAsk, mustSee, readIndex));
        return new Following(firstAsk, lastAsk, more);
    }

    Following withoutRead(long readId) {
        if (!reads.containsKey(readId)) {
            return this;
        }
        SortedMap<Long, Read> fewer = new TreeMap<>(reads);
        fewer.remove(readId);
        return new Following(firstAsk, lastAsk, fewer);
    }

    /**
     * Called when the leader has replied to a {@code ReadIndex}. The read index in the reply is valid for all reads
     * that had arrived before the {@code ReadIndex} was sent.
     */
    Following answered(long ask, long readIndex) {
        if (!hasAsked(ask)) {
            return this;
        }
        SortedMap<Long, Read> changed = new TreeMap<>(reads);
        changed.replaceAll((id, read) -> read.lastAsk() < ask
                ? new Read(read.lastAsk(), read.mustSee(), Math.min(read.readIndex(), readIndex))
                : read);
        return new Following(firstAsk, lastAsk, changed);
    }
}
