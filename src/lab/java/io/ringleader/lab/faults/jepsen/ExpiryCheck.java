package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.faults.jepsen.Journal.FaultSpan;
import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that items with a time to live exist until the time is over, and not longer. Each item is set only once. So
 * this check can be stricter than {@link LinearizableCheck}, which must allow for other commands in between. Stateless.
 */
final class ExpiryCheck {
    /**
     * Nodes and clients use the same clock. This time is for rounding to milliseconds, and for adjustments of the
     * clock.
     */
    static final Duration TOLERANCE = Duration.ofMillis(100);

    private static final int SHOWN_MAX = 20;

    private ExpiryCheck() {}

    static Finding check(History history, List<FaultSpan> faults) {
        Map<String, Operation> sets = new HashMap<>();
        for (Operation o : history.operations()) {
            boolean isSet = o.command() instanceof Command.Store && o.key().startsWith(Workloads.SET_ONCE);
            if (isSet && o.isCompleted()) {
                sets.put(o.key(), o);
            }
        }
        List<Object> early = new ArrayList<>();
        List<Object> late = new ArrayList<>();
        long judged = 0;
        for (Operation read : history.operations()) {
            Operation set = sets.get(read.key());
            if (set == null || read == set || !read.isCompleted() || read.invokedAt() < set.completedAt()) {
                continue;
            }
            judged++;
            long exptimeNanos = Duration.ofSeconds(((Command.Store) set.command()).exptime())
                    .toNanos();
            boolean isHit = read.answer().status() == Status.HIT;
            if (isHit && read.invokedNanos() > set.completedNanos() + exptimeNanos + lateNanos(set, read, faults)) {
                late.add(read + " after " + set);
            } else if (!isHit && read.completedNanos() < set.invokedNanos() + exptimeNanos - TOLERANCE.toNanos()) {
                early.add(read + " after " + set);
            }
        }
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(Finding.SUBJECTS, (long) sets.size());
        details.put("reads", judged);
        details.put("gone-too-early", early.stream().limit(SHOWN_MAX).toList());
        details.put("there-too-late", late.stream().limit(SHOWN_MAX).toList());
        return new Finding("expiry", Finding.of(early.isEmpty() && late.isEmpty()), details);
    }

    /** Returns how much longer than its time to live the item may exist. */
    private static long lateNanos(Operation set, Operation read, List<FaultSpan> faults) {
        long nanos = TOLERANCE.toNanos();
        for (FaultSpan fault : faults) {
            long recoveredNanos = fault.fromNanos() + fault.standstillNanos();
            if (fault.fromNanos() < read.invokedNanos() && recoveredNanos > set.invokedNanos()) {
                nanos += fault.standstillNanos();
            }
        }
        return nanos;
    }
}
