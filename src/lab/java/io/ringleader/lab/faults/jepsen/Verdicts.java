package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.faults.jepsen.Finding.Validity;
import io.ringleader.lab.faults.jepsen.JepsenRun.Plan;
import io.ringleader.lab.faults.jepsen.JepsenRun.Result;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The verdicts of all runs of one command, for the summary and for the exit code. */
record Verdicts(List<Result> results) {
    private static final String HEAD = """

            | `WORKLOAD`, `NEMESIS` | verdict | checks with this verdict | `ARGS` to repeat the run |
            | --- | --- | --- | --- |
            """;

    int exitCode() {
        return results.stream().anyMatch(each -> each.validity().failsTheCommand()) ? 1 : 0;
    }

    long count(Validity validity) {
        return results.stream().filter(each -> each.validity() == validity).count();
    }

    String counts() {
        return String.format(
                Locale.ROOT,
                "Of %d runs, %d were valid, %d invalid, %d undecided and %d not ready.",
                results.size(),
                count(Validity.VALID),
                count(Validity.INVALID),
                count(Validity.UNKNOWN),
                count(Validity.NOT_READY));
    }

    /** Has a row for each run that is not valid. Empty if all runs are valid. */
    String table() {
        String rows = results.stream()
                .filter(each -> each.validity() != Validity.VALID)
                .map(Verdicts::row)
                .collect(Collectors.joining());
        return rows.isEmpty() ? "" : HEAD + rows;
    }

    private static String row(Result result) {
        Plan plan = result.plan();
        return String.format(
                Locale.ROOT,
                "| `%s`, `%s` | %s | %s | `--seed %d --reads %s --proxies %d --order %s` |\n",
                plan.workload(),
                plan.nemesis().name(),
                result.validity().words,
                result.findings().stream()
                        .filter(each -> each.validity() == result.validity())
                        .map(Verdicts::describe)
                        .collect(Collectors.joining(", ")),
                plan.seed() - 1, // the first run of a command adds 1 to the seed
                plan.reads().word(),
                plan.proxies(),
                plan.order().word());
    }

    private static String describe(Finding finding) {
        String name = "`" + finding.name() + "`";
        if (finding.details().get(ClusterCheck.PROBLEMS) instanceof List<?> problems && !problems.isEmpty()) {
            String text = problems.stream().map(String::valueOf).collect(Collectors.joining("; "));
            return name + ": " + text.replaceAll("[|\\s]+", " ");
        }
        return name;
    }
}
