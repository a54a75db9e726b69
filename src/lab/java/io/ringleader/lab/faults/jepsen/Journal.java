package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.HistoryRecorder;
import java.util.ArrayList;
import java.util.List;

/** Records the actions of all clients and of the nemesis, with their times. Any thread may use this class. */
final class Journal {
    /**
     * Something that was done to the cluster. Immutable.
     *
     * @param nemesis the name of the nemesis
     * @param description what was done, and to which nodes
     * @param fromNanos when it began, since the beginning of the run
     * @param toNanos when it was undone
     * @param readyNanos when the test went on. After a fault of most nodes, this is when the cluster served again
     */
    record FaultSpan(String nemesis, String description, long fromNanos, long toNanos, long readyNanos) {
        private static final long RECOVERY_NANOS = 5_000_000_000L;

        /** Returns for how long the time of a partition may have stood still, so that items expire late. */
        long standstillNanos() {
            return readyNanos + RECOVERY_NANOS - fromNanos;
        }
    }

    /**
     * A client was not served: it received an error, or its connection ended. Immutable.
     *
     * @param node the place of the node in the list, from 0
     * @param what the error, as the client saw it
     */
    record Trouble(int node, long atNanos, String what) {}

    /** The number of operations in the history, and of their outcomes so far. */
    record Counts(int asked, int ok, int fail, int info) {}

    private volatile long startNanos = System.nanoTime();
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final List<FaultSpan> faults = new ArrayList<>();
    private final List<String> strange = new ArrayList<>();
    private final List<Trouble> troubles = new ArrayList<>();
    /** Jepsen's {@code :f} of each operation, by the number of the operation. */
    private final List<String> functions = new ArrayList<>();

    private Counts counts = new Counts(0, 0, 0, 0);

    /** Begins the run. Call it before anything is recorded. */
    void begin() {
        startNanos = System.nanoTime();
    }

    /** Nanoseconds since the beginning of the run. */
    long nanos() {
        return System.nanoTime() - startNanos;
    }

    /** Records a request before it is sent, and returns the numbers of its operations. */
    synchronized int[] asks(int client, Invocation request) {
        int[] ids = new int[request.operations()];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = recorder.invoke(client, request.key(i), request.command(i), nanos());
            functions.add(request.function());
        }
        counts = new Counts(counts.asked + ids.length, counts.ok, counts.fail, counts.info);
        return ids;
    }

    synchronized void hears(int[] ids, List<Heard> heard) {
        for (int i = 0; i < ids.length; i++) {
            hears(ids[i], heard.get(i));
        }
    }

    private void hears(int id, Heard heard) {
        switch (heard.outcome()) {
            case COMPLETED -> {
                recorder.completed(id, heard.answer(), nanos());
                counts = new Counts(counts.asked, counts.ok + 1, counts.fail, counts.info);
            }
            case NOT_APPLIED -> {
                recorder.notApplied(id, nanos());
                counts = new Counts(counts.asked, counts.ok, counts.fail + 1, counts.info);
            }
            case UNKNOWN -> {
                recorder.unknown(id, nanos());
                counts = new Counts(counts.asked, counts.ok, counts.fail, counts.info + 1);
            }
        }
    }

    synchronized void strangeAnswer(String message) {
        strange.add(message);
    }

    synchronized void trouble(int node, String what) {
        troubles.add(new Trouble(node, nanos(), what));
    }

    synchronized List<Trouble> troubles() {
        return List.copyOf(troubles);
    }

    synchronized void fault(FaultSpan span) {
        faults.add(span);
    }

    synchronized Counts counts() {
        return counts;
    }

    synchronized List<FaultSpan> faults() {
        return List.copyOf(faults);
    }

    synchronized List<String> strangeAnswers() {
        return List.copyOf(strange);
    }

    /** Jepsen's {@code :f} of each operation, by the number of the operation. */
    synchronized List<String> functions() {
        return List.copyOf(functions);
    }

    synchronized History history() {
        return recorder.history();
    }
}
