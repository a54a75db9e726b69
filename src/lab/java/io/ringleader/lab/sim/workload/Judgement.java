package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Checker;
import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.Limits;
import io.ringleader.lab.linearizability.MemcachedModel;
import io.ringleader.lab.linearizability.Operation;
import io.ringleader.lab.linearizability.Verdict;
import io.ringleader.lab.linearizability.Verdict.KeyVerdict;
import io.ringleader.lab.linearizability.Verdict.Result;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.MachineClock;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.workload.Key.Times;
import io.ringleader.lab.sim.workload.Key.Use;
import io.ringleader.loop.Clock;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks whether the answers that the clients have received can be right. If not, fails the run. */
final class Judgement {
    /**
     * The checker searches for an order of the operations on each key. If the search for a key exceeds one of these
     * limits, the checker gives up this key. A search reaches the limits after about 0.2 s.
     */
    private static final Limits LIMITS = new Limits(300_000, 100_000);

    /**
     * An item may still exist for this long after its time to live is over. This happens if nodes restart or sleep,
     * because the time of its partition then goes back or stands still. The limit of one hour is rough.
     * {@link Lifetimes} checks the exact times.
     */
    private static final long LATE_MILLIS = 3_600_000;

    private final SimCluster cluster;
    private final Mix mix;
    private final Coverage coverage;
    /** Null before the judgement. */
    private Verdict verdict;

    Judgement(SimCluster cluster, Mix mix, Coverage coverage) {
        this.cluster = cluster;
        this.mix = mix;
        this.coverage = coverage;
    }

    Optional<Verdict> verdict() {
        return Optional.ofNullable(verdict);
    }

    void judge(History history, List<Key> keys) {
        MemcachedModel.Settings settings = new MemcachedModel.Settings(
                0,
                LATE_MILLIS * Clock.NANOS_PER_MILLI,
                MachineClock.WALL_ORIGIN_MILLIS * Clock.NANOS_PER_MILLI,
                mix.itemMaxBytes(),
                cluster::gainedNanos);
        verdict = new Checker(new MemcachedModel(settings), LIMITS).check(history);
        for (KeyVerdict key : verdict.keys()) {
            coverage.saw(MixedWorkload.KEYS_JUDGED);
            if (key.result() == Result.UNDECIDED) {
                coverage.saw(MixedWorkload.KEYS_UNDECIDED);
            }
        }
        if (verdict.result() == Result.INVALID) {
            throw cluster.failure("The history is not linearizable.\n" + verdict.explain());
        }
        if (mix.flushes() == 0) {
            Map<String, String> last = lastValues(history);
            keys.forEach(key -> requireOnce(key, last.get(key.name)));
        }
    }

    /**
     * Returns the last value that a client has seen for each key. If no client has seen a value, the map has no entry
     * for the key.
     */
    private static Map<String, String> lastValues(History history) {
        Map<String, String> last = new HashMap<>();
        for (Operation each : history.operations()) {
            if (each.isCompleted() && each.answer().value() != null) {
                last.put(each.key(), each.answer().value());
            }
        }
        return last;
    }

    /**
     * Checks that no added word and no increment of this key was lost or took effect twice. The check of
     * linearizability finds such errors, too. But this check gives a simpler message, and works even if the checker has
     * given up the key.
     */
    private void requireOnce(Key key, String value) {
        if (key.use == Use.WORDS) {
            requireWords(key, value == null ? "" : value);
        } else if (key.use == Use.TALLY && !key.counted.canBe(value == null ? 0 : Long.parseLong(value))) {
            throw cluster.failure(key + " was counted up " + key.counted + ", but is " + value);
        }
    }

    private void requireWords(Key key, String value) {
        Map<String, Long> found = new TreeMap<>();
        Arrays.stream(value.split("(?<=;)"))
                .filter(word -> !word.isEmpty())
                .forEach(word -> found.merge(word, 1L, Long::sum));
        for (Map.Entry<String, Times> word : key.words.entrySet()) {
            long times = found.getOrDefault(word.getKey(), 0L);
            if (!word.getValue().canBe(times)) {
                throw cluster.failure(key + " was given " + word.getKey() + " " + word.getValue() + ", but holds it "
                        + times + " times");
            }
        }
        if (!key.words.keySet().containsAll(found.keySet())) {
            throw cluster.failure(key + " holds what nobody gave it: " + value);
        }
    }
}
