package io.ringleader.lab.faults.failover;

import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.faults.namespaces.UnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program of {@code make test-failover}. Its measurements run one after the other, so that none disturbs another. */
@Command(
        name = "make test-failover",
        description = "Measures what clients notice of faults. Needs root.",
        mixinStandardHelpOptions = true)
final class Failover implements Callable<Integer> {
    /** The longest wait varies severalfold, so the manual shows the median and the range of this many runs. */
    private static final int RUNS_FOR_THE_MANUAL = 3;

    @Option(names = "--only", description = "A part of the names of faults, or overload, fairness or kubernetes.")
    private Pattern only = Pattern.compile("");

    @Option(names = "--seconds", description = "How long each fault lasts.")
    private int seconds = 15;

    @Option(names = "--write", description = "Runs each fault three times, and writes a table into docs/failover.md.")
    private boolean writes;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Failover()).execute(arguments));
    }

    /** The runs of a fault follow each other, so that they share a cluster. */
    private List<Scenario> repeated(List<Scenario> faults) {
        return faults.stream()
                .flatMap(fault -> Collections.nCopies(writes ? RUNS_FOR_THE_MANUAL : 1, fault).stream())
                .toList();
    }

    @Override
    public Integer call() throws Exception {
        Predicate<String> isChosen = only.asPredicate();

        List<String> failures = new ArrayList<>();
        try {
            try (FaultTables tables = new FaultTables(isChosen, Duration.ofSeconds(seconds))) {
                failures.addAll(tables.run(repeated(Scenario.faults())));
                failures.addAll(tables.run(Scenario.rings()));
                if (writes && !tables.measured().isEmpty()) {
                    String machine = "\nRingleader " + ManualPage.release() + ". Nodes and clients shared one machine: "
                            + ManualPage.machine() + ".\n";
                    ManualPage.write(
                            Path.of("docs/failover.md"), "failover", Noticed.summary(tables.measured()) + machine);
                }
            }
            if (isChosen.test("overload")) {
                failures.addAll(Overload.run());
            }
            if (isChosen.test("fairness")) {
                failures.addAll(Fairness.run());
            }
            if (isChosen.test("kubernetes")) {
                failures.addAll(PodChanges.run());
            }
        } catch (UnavailableException e) {
            System.err.println("Not measured: " + e.getMessage());
        }
        failures.forEach(failure -> System.err.println("FAILED: " + failure));
        return failures.isEmpty() ? 0 : 1;
    }
}
