package io.ringleader.lab.faults.failover;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The effects of a fault on clients of nodes that were up and connected to a majority, or on all clients behind proxies.
 *
 * @param gapMillis the longest time that each client had no successful answer: the median, the 99th percentile and the
 *     maximum of all clients, and the number of clients
 * @param latencyMillis of operations, in the same way
 * @param rateShare the rate of successes, compared with the rate before the fault
 * @param errors failed operations, by kind
 * @param verdict the lost or doubled writes among all operations, including those at other nodes
 */
record Noticed(
        Scenario scenario,
        double[] gapMillis,
        double[] latencyMillis,
        double rateShare,
        Map<Outcome, Integer> errors,
        Ledger.Verdict verdict,
        Stage.Growth growth) {
    static final String HEAD = """
            | fault | longest wait for a success, ms: p50 / p99 / max of clients | operations | rate, % of before | latency, ms: p50 / p99 / max | errors | unknown | lost, doubled, gone back | terms | goals |
            | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |
            """;

    private static final int SHOWN_MAX = 10;

    /**
     * Returns a table for the manual. Each fault has one row, with the median and the range of its runs. A fault without runs
     * keeps its earlier row, but only if the note is the same: a table must not mix releases or machines.
     *
     * @param earlier the earlier table with its note
     * @param note names the release and the machine
     */
    static String summary(List<Scenario> faults, List<Noticed> all, String earlier, String note) {
        StringBuilder table = new StringBuilder("""
                | fault | runs | longest wait, ms: median (range) | errors | lost, doubled or stale |
                | --- | ---: | ---: | ---: | ---: |
                """);
        for (Scenario fault : faults) {
            List<Noticed> runs =
                    all.stream().filter(run -> run.scenario.equals(fault)).toList();
            if (!runs.isEmpty()) {
                table.append("| %s | %s | %s | %s | %s |\n"
                        .formatted(
                                fault,
                                runs.size(),
                                medianAndRange(runs, run -> Math.round(run.gapMillis[2])),
                                medianAndRange(runs, Noticed::errorCount),
                                medianAndRange(runs, Noticed::violationCount)));
            } else if (earlier.endsWith(note)) {
                earlier.lines()
                        .filter(row -> row.startsWith("| " + fault + " |"))
                        .forEach(row -> table.append(row).append('\n'));
            }
        }
        return table + "\n" + note;
    }

    private static String medianAndRange(List<Noticed> runs, ToLongFunction<Noticed> figure) {
        long[] all = runs.stream().mapToLong(figure).sorted().toArray();
        long most = all[all.length - 1];
        return all[all.length / 2] + (all[0] == most ? "" : " (" + all[0] + " to " + most + ")");
    }

    private int errorCount() {
        return errors.values().stream().mapToInt(Integer::intValue).sum();
    }

    private int violationCount() {
        return verdict.lost().size()
                + verdict.doubled().size()
                + verdict.wentBack().size();
    }

    /** Three cells: the errors, the unknown outcomes, and the effects that must never occur. */
    private String outcomes() {
        String shownErrors = errors.isEmpty()
                ? "none"
                : errors.entrySet().stream()
                        .map(error -> error.getValue() + " " + error.getKey())
                        .collect(Collectors.joining(", "));
        return shownErrors + " | " + verdict.unknown() + " | " + verdict.lost().size() + ", "
                + verdict.doubled().size() + ", " + verdict.wentBack().size();
    }

    /** @param nothingMillis the longest time without an answer in the scenario without a fault */
    String row(long nothingMillis) {
        return "| " + scenario + " | " + show(gapMillis) + " | " + (long) latencyMillis[3] + " | "
                + Math.round(rateShare * 100) + " % | "
                + show(latencyMillis) + " | " + outcomes() + " | +" + growth.inAll() + ", +" + growth.settled() + " | "
                + goals(nothingMillis)
                + " |";
    }

    private static String show(double[] millis) {
        return String.format(Locale.ROOT, "%.1f / %.0f / %.0f", millis[0], millis[1], millis[2]);
    }

    private String goals(long nothingMillis) {
        List<String> missed = new ArrayList<>();
        Scenario.Goal goal = scenario.goal();
        long limitMillis = goal.gapMillis() + (goal.aboveNothing() ? nothingMillis : 0);
        if (goal.gapMillis() > 0 && gapMillis[1] >= limitMillis) {
            missed.add("wait < " + limitMillis + " ms");
        }
        if (rateShare * 100 < goal.ratePercent()) {
            missed.add("rate >= " + goal.ratePercent() + " %");
        }
        if (goal.noErrors() && !errors.isEmpty()) {
            missed.add("no error");
        }
        if (goal.stableTerms() && (growth.settled() > 0 || growth.leadersMoved() > 0)) {
            missed.add("stable leaders (" + growth.leadersMoved() + " moved)");
        }
        if (goal.equals(Scenario.Goal.NONE)) {
            return "";
        }
        return missed.isEmpty() ? "met" : "missed: " + String.join(", ", missed);
    }

    /** The effects that must never occur. Empty if there are none. */
    List<String> violations() {
        List<String> all = new ArrayList<>();
        add(all, "lost", verdict.lost());
        add(all, "doubled", verdict.doubled());
        add(all, "went back", verdict.wentBack());
        return all;
    }

    private void add(List<String> all, String what, List<String> found) {
        if (!found.isEmpty()) {
            all.add(scenario + ": " + found.size() + " " + what + ": "
                    + found.subList(0, Math.min(SHOWN_MAX, found.size())));
        }
    }
}
