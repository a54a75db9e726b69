package io.ringleader.lab.linearizability;

import io.ringleader.lab.linearizability.Operation.Outcome;
import io.ringleader.lab.linearizability.Verdict.KeyVerdict;
import io.ringleader.lab.linearizability.Verdict.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges histories, key by key. Linearizability is local (Herlihy and Wing 1990, theorem 1): a history of many objects
 * is linearizable if and only if the history of each object is. Horn and Kroening (2015) call this P-compositionality.
 * This property makes the check feasible: the search is exponential only in the number of concurrent operations on one
 * key, not on all keys.
 *
 * <p>Only {@code flush_all} concerns all keys. It is an operation in the history of each key, so it may take effect at
 * a different moment for each key. Suppose a client reads two keys during a {@code flush_all}, and only the first key
 * is already empty. The checker accepts this, because every partition of Ringleader applies a flush by itself.
 *
 * <p>In Ringleader, all keys of a partition have different cas ids. The checker does not check this. Stateless.
 */
public final class Checker {
    private final Model<?> model;
    private final Limits limits;

    public Checker(Model<?> model, Limits limits) {
        this.model = model;
        this.limits = limits;
    }

    /** Returns a checker with the {@link MemcachedModel}, for histories that begin with an empty store. */
    public static Checker memcached(MemcachedModel.Settings settings) {
        return new Checker(new MemcachedModel(settings), Limits.STANDARD);
    }

    public Verdict check(History history) {
        List<KeyVerdict> keys = new ArrayList<>();
        Result result = Result.VALID;
        for (Map.Entry<String, List<Operation>> part : byKey(history).entrySet()) {
            KeyVerdict verdict = new Search<>(model, part.getValue(), limits).run(part.getKey());
            keys.add(verdict);
            if (verdict.result() == Result.INVALID || (result == Result.VALID && verdict.result() != Result.VALID)) {
                result = verdict.result();
            }
        }
        return new Verdict(result, List.copyOf(keys));
    }

    /**
     * Returns the history of each key, in the order of invocations. Leaves out operations that certainly had no effect.
     */
    static Map<String, List<Operation>> byKey(History history) {
        Map<String, List<Operation>> parts = new LinkedHashMap<>();
        List<Operation> flushes = new ArrayList<>();
        for (Operation o : history.operations()) {
            if (o.outcome() == Outcome.NOT_APPLIED) {
                continue;
            }
            if (o.key() == null) {
                flushes.add(o);
                parts.values().forEach(part -> part.add(o));
            } else {
                parts.computeIfAbsent(o.key(), key -> new ArrayList<>(flushes)).add(o);
            }
        }
        return parts;
    }
}
