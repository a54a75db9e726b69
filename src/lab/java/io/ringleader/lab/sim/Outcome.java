package io.ringleader.lab.sim;

import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.HistoryEdn;
import io.ringleader.lab.linearizability.Verdict;
import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The result of one run.
 *
 * @param seed the seed of the run; the same seed repeats the run exactly
 * @param eventHash a hash of every event, its time, and every byte that arrived: two runs of the same seed have the
 *     same hash
 * @param events the number of events
 * @param simulatedMillis how long the run took, in the time of the simulated world
 * @param acknowledged the number of commands that were answered without an error
 * @param coverage the tested situations, and how often each occurred
 * @param plan the random choices at the beginning, as text
 * @param history the commands and answers of the clients; empty if they were not recorded
 * @param verdict the judgement of the history; empty if it was not judged
 * @param ring finds the partition of a key
 * @param failure the first failure and the events before it; empty if the run passed
 */
public record Outcome(
        long seed,
        long eventHash,
        long events,
        long simulatedMillis,
        long acknowledged,
        Coverage coverage,
        String plan,
        History history,
        Optional<Verdict> verdict,
        Ring ring,
        Optional<SimulationFailure> failure) {

    /**
     * Carries out a run that records no history, to its end or to the first failure.
     *
     * @param plan the random choices at the beginning
     * @param acknowledged counts the commands that were answered without an error
     */
    public static Outcome of(
            long seed, Object plan, SimCluster cluster, Coverage coverage, Runnable run, LongSupplier acknowledged) {
        Optional<SimulationFailure> failure = failureOf(cluster, run);
        return new Outcome(
                seed,
                cluster.traceHash(),
                cluster.world().eventCount(),
                cluster.nowMillis(),
                acknowledged.getAsLong(),
                coverage,
                plan.toString(),
                new History(List.of()),
                Optional.empty(),
                cluster.config().ring(),
                failure);
    }

    /** Carries out the run, and returns its first failure. */
    static Optional<SimulationFailure> failureOf(SimCluster cluster, Runnable run) {
        try {
            run.run();
            return Optional.empty();
        } catch (SimulationFailure e) {
            return Optional.of(e);
        } catch (RuntimeException | AssertionError e) {
            return Optional.of(cluster.failure("Something escaped: " + e, e));
        }
    }

    /** Returns the history as a file for Jepsen's checkers. */
    public String historyAsEdn() {
        return HistoryEdn.write(history);
    }

    /**
     * Adds the commands and answers of the clients to the events of the run, and the times at which the commands took
     * effect.
     */
    public List<TraceEvent> withClients(List<TraceEvent> events) {
        return new ClientsInTrace(events, ring, verdict).add(history);
    }

    public boolean passed() {
        return failure.isEmpty();
    }

    /** Returns one line if the run passed, otherwise everything that is known about the failure. */
    @Override
    public String toString() {
        String line = "seed " + seed + ": " + (passed() ? "passed" : "FAILED") + ", " + events + " events, "
                + simulatedMillis + " ms, " + acknowledged + " commands acknowledged, hash "
                + Long.toHexString(eventHash);
        return passed() ? line : line + "\n" + plan + "\n" + failure.get().getMessage();
    }
}
