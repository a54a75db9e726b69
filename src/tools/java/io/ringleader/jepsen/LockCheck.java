package io.ringleader.jepsen;

import io.ringleader.verify.linearizability.Command;
import io.ringleader.verify.linearizability.History;
import io.ringleader.verify.linearizability.Operation;
import io.ringleader.verify.linearizability.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that each holder of a lock of {@link Locks} has read the value of the previous holder. So no two successful
 * writes replace the same value. {@link LinearizableCheck} cannot find such an error, because it looks at each key
 * alone. Stateless.
 */
final class LockCheck {
    private static final int SHOWN_MAX = 20;

    private LockCheck() {}

    static Finding check(History history) {
        Map<String, Map<String, Operation>> writes = new HashMap<>();
        List<Object> lost = new ArrayList<>();
        long turns = 0;
        for (Operation o : history.operations()) {
            boolean isWrite =
                    o.command() instanceof Command.Store store && store.value().contains(Locks.AFTER);
            if (!isWrite || o.outcome() == Outcome.NOT_APPLIED) {
                continue;
            }
            turns++;
            String read = ((Command.Store) o.command()).value().split(Locks.AFTER)[1];
            Operation other =
                    writes.computeIfAbsent(o.key(), key -> new HashMap<>()).putIfAbsent(read, o);
            if (other != null) {
                lost.add(other + " and " + o);
            }
        }
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(Finding.SUBJECTS, (long) writes.size());
        details.put("turns", turns);
        details.put("lost", (long) lost.size());
        details.put(
                "writes-after-the-same-value", lost.stream().limit(SHOWN_MAX).toList());
        return new Finding("locks", Finding.of(lost.isEmpty()), details);
    }
}
