package io.ringleader.lab.sim;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/**
 * Counts the situations that a suite of runs is meant to test. A situation that never occurs is not tested, even if all
 * runs pass.
 */
public final class Coverage {
    /** The beginning of the names of the rare places that the product marks. */
    public static final String MARK = "mark: ";

    private final Map<String, Long> counts = new TreeMap<>();
    private ObjLongConsumer<String> listener = (what, times) -> {};

    /** The listener learns each situation when it occurs, and how often it has occurred so far. */
    void onSeen(ObjLongConsumer<String> newListener) {
        listener = newListener;
    }

    public void saw(Sight what) {
        saw(what.toString());
    }

    public void saw(String what) {
        saw(what, 1);
    }

    public void saw(String what, long times) {
        listener.accept(what, counts.merge(what, times, Long::sum));
    }

    /** Adds the counts of one run. A mark counts once for each run, because one run may reach it again and again. */
    public void add(Coverage run) {
        run.counts.forEach((what, times) -> saw(what, what.startsWith(MARK) ? 1 : times));
    }

    public long count(String what) {
        return counts.getOrDefault(what, 0L);
    }

    /** Returns the expected situations that never occurred. */
    public List<String> missing(List<String> expected) {
        return expected.stream().filter(what -> !counts.containsKey(what)).toList();
    }

    /** Returns one line for each situation, with its count. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        counts.forEach((what, count) ->
                text.append("  ").append(what).append(": ").append(count).append('\n'));
        return text.toString();
    }
}
