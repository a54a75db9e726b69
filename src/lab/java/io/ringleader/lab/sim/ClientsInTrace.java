package io.ringleader.lab.sim;

import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.Operation;
import io.ringleader.lab.linearizability.Verdict;
import io.ringleader.lab.linearizability.Verdict.KeyVerdict;
import io.ringleader.lab.linearizability.Verdict.Linearized;
import io.ringleader.lab.linearizability.Verdict.Result;
import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds the commands and answers of the clients to the trace of a finished run, and the times at which the commands took
 * effect. These times come from the linearizability checker: for each key, it has looked for an order of the operations
 * that explains all answers. If a key has no such order, the trace shows an order that explains all answers before the
 * first contradiction.
 */
final class ClientsInTrace {
    private final List<TraceEvent> events;
    private final Ring ring;
    /**
     * The time at which each operation took effect, by the id of the operation. A flush of all keys takes effect for
     * each key at a different time. The map has the latest of these times.
     */
    private final Map<Integer, Long> effectNanos = new HashMap<>();
    /**
     * The highest client number in the original trace. The clients of the history get higher numbers, so that each
     * client has its own column in the picture of the trace.
     */
    private final int clientsBefore;

    /** @param events the trace of the run, in the order of the times */
    ClientsInTrace(List<TraceEvent> events, Ring ring, Optional<Verdict> verdict) {
        this.events = events;
        this.ring = ring;
        clientsBefore = events.stream()
                .mapToInt(event -> event instanceof TraceEvent.Invoked invoked ? invoked.client() : 0)
                .max()
                .orElse(0);
        for (KeyVerdict key : verdict.map(Verdict::keys).orElse(List.of())) {
            List<Linearized> order =
                    key.result() == Result.INVALID ? key.evidence().prefix() : key.linearization();
            order.forEach(each -> effectNanos.merge(each.operation().id(), each.atNanos(), Math::max));
        }
    }

    /**
     * Returns the events of the trace together with the operations of the history. If the trace has lost its oldest
     * events, leaves out the operations that were answered before the first remaining event.
     */
    List<TraceEvent> add(History history) {
        long fromNanos = events.stream()
                .filter(event -> !isOfBefore(event))
                .mapToLong(TraceEvent::atNanos)
                .findFirst()
                .orElse(0);
        List<TraceEvent> all = new ArrayList<>(events);
        for (Operation each : history.operations()) {
            boolean isOver = each.completedAt() != Operation.NEVER;
            if (!isOver || each.completedNanos() >= fromNanos) {
                all.add(invoked(each));
            }
            if (isOver && each.completedNanos() >= fromNanos) {
                all.add(completed(each));
            }
        }
        // If times are equal, the events of the trace come first, then the operations of the history, and a failure
        // comes last.
        all.sort(Comparator.comparingLong(TraceEvent::atNanos).thenComparing(TraceEvent.Failed.class::isInstance));
        return all;
    }

    /**
     * Returns whether the event may be older than the rest of the trace. A trace that has lost its oldest events still
     * keeps the description of the run, and the commands that had no answer yet.
     */
    private static boolean isOfBefore(TraceEvent event) {
        return event instanceof TraceEvent.Run || event instanceof TraceEvent.Invoked;
    }

    private TraceEvent invoked(Operation operation) {
        String key = operation.key() == null ? "" : operation.key();
        byte[] bytes = key.getBytes(StandardCharsets.ISO_8859_1);
        return new TraceEvent.Invoked(
                operation.invokedNanos(),
                clientsBefore + 1 + operation.client(),
                operation.id(),
                operation.key() == null ? TraceEvent.NO_PARTITION : ring.partitionOf(bytes, 0, bytes.length),
                key,
                operation.asked());
    }

    private TraceEvent completed(Operation operation) {
        return new TraceEvent.Completed(
                operation.completedNanos(),
                clientsBefore + 1 + operation.client(),
                operation.id(),
                effectNanos.getOrDefault(operation.id(), TraceEvent.NOT_KNOWN),
                operation.heard(),
                operation.outcome() == Operation.Outcome.UNKNOWN);
    }
}
