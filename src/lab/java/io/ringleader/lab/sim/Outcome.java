package io.ringleader.lab.sim;

import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.HistoryEdn;
import io.ringleader.lab.linearizability.Verdict;
import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Optional;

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
     * Returns the check that has failed, without the details of this run; empty if the run passed. Failures of the same
     * kind probably have the same cause.
     */
    public String kind() {
        String first = "";
        for (Throwable each = failure.orElse(null); each != null; each = each.getCause()) {
            first = each instanceof SimulationFailure
                    ? each.getMessage()
                    : each.getClass().getSimpleName();
        }
        return first.split(": |\\. |\n", 2)[0].replaceAll("\\d+", "N");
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
