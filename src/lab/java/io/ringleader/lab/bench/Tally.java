package io.ringleader.lab.bench;

import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLongArray;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;

/**
 * The results of one thread. Only this thread changes them, and all threads may read them at any time. The outcomes and
 * the latencies leave out requests that were due before the measurement.
 */
final class Tally {
    /** Longer latencies are recorded as one hour. */
    private static final long HIGHEST_NANOS = 3_600_000_000_000L;

    private static final int DIGITS = 3;
    private static final int TEXTS_MAX = 8;

    private long beginNanos;
    private long endNanos;
    private final SingleWriterRecorder gets = new SingleWriterRecorder(HIGHEST_NANOS, DIGITS);
    private final SingleWriterRecorder sets = new SingleWriterRecorder(HIGHEST_NANOS, DIGITS);
    private final AtomicLongArray kinds = new AtomicLongArray(AnswerKind.values().length);
    /**
     * Four counts. The first two are the gets and the sets that were answered without an error during the measurement.
     * The other two are all errors and all finished requests so far, including the warm-up.
     */
    private final AtomicLongArray counts = new AtomicLongArray(4);

    private static final int GETS_IN_TIME = 0;
    private static final int SETS_IN_TIME = 1;
    private static final int ERRORS = 2;
    private static final int ALL = 3;

    private final Set<String> texts = new ConcurrentSkipListSet<>();

    // The recorders reuse these histograms, because new histograms would cause collections during the measurement.
    private Histogram drainedGets = gets.getIntervalHistogram();
    private Histogram drainedSets = sets.getIntervalHistogram();

    /** Sets when the measurement begins and ends. Called before the thread starts. */
    void measure(long fromNanos, long untilNanos) {
        beginNanos = fromNanos;
        endNanos = untilNanos;
    }

    /**
     * Counts a request that was answered or given up.
     *
     * @param dueNanos when the request was due
     * @param nowNanos when it was answered or given up
     * @param text what went wrong, or null
     */
    void count(boolean get, AnswerKind kind, long dueNanos, long nowNanos, String text) {
        increment(counts, ALL);
        if (kind.isError()) {
            increment(counts, ERRORS);
            if (text != null && texts.size() < TEXTS_MAX) {
                texts.add(kind + ": " + text);
            }
        } else if (nowNanos >= beginNanos && nowNanos < endNanos) {
            increment(counts, get ? GETS_IN_TIME : SETS_IN_TIME);
        }
        if (dueNanos < beginNanos) {
            return;
        }
        increment(kinds, kind.ordinal());
        // Do not record how long a refusal or a wrong answer took: a server that refuses quickly would look fast. But
        // record requests without an answer, because they took at least this long.
        if (kind != AnswerKind.REFUSED && kind != AnswerKind.WRONG_ANSWER) {
            long nanos = Math.min(HIGHEST_NANOS, Math.max(0, nowNanos - dueNanos));
            (get ? gets : sets).recordValue(nanos);
        }
    }

    private static void increment(AtomicLongArray array, int index) {
        array.lazySet(index, array.getPlain(index) + 1);
    }

    long all() {
        return counts.get(ALL);
    }

    long errors() {
        return counts.get(ERRORS);
    }

    long getsInTime() {
        return counts.get(GETS_IN_TIME);
    }

    long setsInTime() {
        return counts.get(SETS_IN_TIME);
    }

    long of(AnswerKind kind) {
        return kinds.get(kind.ordinal());
    }

    Set<String> texts() {
        return texts;
    }

    /** Adds the latencies that were recorded since the last call. Called by one thread at a time. */
    void drainInto(Histogram allGets, Histogram allSets, Histogram both) {
        drainedGets = gets.getIntervalHistogram(drainedGets);
        drainedSets = sets.getIntervalHistogram(drainedSets);
        add(drainedGets, allGets, both);
        add(drainedSets, allSets, both);
    }

    private static void add(Histogram drained, Histogram all, Histogram both) {
        if (drained.getTotalCount() > 0) {
            all.add(drained);
            both.add(drained);
        }
    }

    static Histogram histogram() {
        return new Histogram(HIGHEST_NANOS, DIGITS);
    }
}
