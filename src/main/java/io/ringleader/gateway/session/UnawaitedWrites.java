package io.ringleader.gateway.session;

import io.ringleader.loop.Loop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;

/**
 * The unfinished writes of all sessions of a gateway for which no client waits, such as writes with {@code noreply}. A write
 * is listed from the moment at which its session reads it, so also while it is in a queue or in a run. {@link NoreplyBarrier}
 * lets the commands of other sessions wait for these writes. All times are {@link ClientPause#servingNanos}.
 */
final class UnawaitedWrites {
    final class Write {
        final Object session;
        /** Grows in the order in which the gateway has read the writes. */
        final long number = nextNumber++;

        private final long[] keyHashes;
        private final long readNanos;
        /** The sessions to wake; null if there are none. */
        private Set<Runnable> waiters;

        private boolean isInRouter;
        private boolean hasEnded;

        private Write(Object session, long[] keyHashes, long readNanos) {
            this.session = session;
            this.readNanos = readNanos;
            this.keyHashes = keyHashes;
        }

        /** Whether the router has got this write as a plain command. */
        boolean isInRouter() {
            return isInRouter;
        }

        boolean hasEnded() {
            return hasEnded;
        }

        void wakeAtChange(Runnable wakeSession) {
            waiters = waiters == null ? new LinkedHashSet<>() : waiters;
            waiters.add(wakeSession);
        }

        void onSent() {
            isInRouter = true;
            wakeWaiters();
        }

        /** Called when the write has a result, has failed, or was dropped. */
        void end() {
            hasEnded = true;
            for (long keyHash : keyHashes) {
                newestByKey.remove(keyHash, this);
            }
            flush = flush == this ? null : flush;
            wakeWaiters();
        }

        /** The waiters run in a task of their own, because the caller is in the middle of its session's work. */
        private void wakeWaiters() {
            if (waiters != null) {
                waiters.forEach(loop::execute);
                waiters = null;
            }
        }
    }

    /**
     * The writes for which one command waits.
     *
     * @param allBefore the command also waits for all writes with a lower {@link Write#number}; 0 unless it is a flush
     */
    record Wait(List<Write> writes, long allBefore, long untilNanos) {}

    private final Loop loop;
    private final long keysMax;

    /** By the hash of a key, in the order of the writes' numbers. */
    private final SequencedMap<Long, Write> newestByKey = new LinkedHashMap<>();
    /** The newest {@code flush_all}; null if it has ended. */
    private Write flush;

    private long nextNumber;

    /** @param keysMax further keys are not listed. A key takes less heap than a {@link Command} */
    UnawaitedWrites(Loop loop, long keysMax) {
        this.loop = loop;
        this.keysMax = keysMax;
    }

    boolean isEmpty() {
        return flush == null && newestByKey.isEmpty();
    }

    long nextNumber() {
        return nextNumber;
    }

    Write add(Object session, long[] keyHashes, long nowNanos) {
        Write write = new Write(session, keyHashes, nowNanos);
        for (long keyHash : keyHashes) {
            newestByKey.remove(keyHash); // otherwise the key would keep its place in the order
            if (newestByKey.size() < keysMax) {
                newestByKey.put(keyHash, write);
            }
        }
        return write;
    }

    Write addFlush(Object session, long nowNanos) {
        flush = new Write(session, new long[0], nowNanos);
        return flush;
    }

    /** Returns null if there is no write of this key. */
    Write newestOf(long keyHash) {
        return newestByKey.get(keyHash);
    }

    /** Returns the oldest write that is no flush; null if there is none. */
    Write oldest() {
        return newestByKey.isEmpty() ? null : newestByKey.firstEntry().getValue();
    }

    /** Returns null unless there is a flush that was read after this time. */
    Write flushSince(long nanos) {
        return flush != null && flush.readNanos - nanos > 0 ? flush : null;
    }

    /** Lets no command wait any longer for the writes that were read before this time. */
    void endBefore(long nanos) {
        for (Write write = oldest(); write != null && write.readNanos - nanos < 0; write = oldest()) {
            write.end();
        }
        if (flush != null && flush.readNanos - nanos < 0) {
            flush.end();
        }
    }
}
