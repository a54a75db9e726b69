package io.ringleader.lab.faults.failover;

import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.faults.namespaces.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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

    private static final Path PAGE = Path.of("docs/performance.md");
    private static final String TABLE = "failover-proxies";
    private static final Path OTHER_FAULTS = Path.of("target/bench/failover.md");

    @Option(
            names = "--only",
            description =
                    "A part of the names of faults, such as proxies or slow, or overload, fairness or kubernetes.")
    private Pattern only = Pattern.compile("");

    @Option(names = "--seconds", description = "How long each fault lasts.")
    private int seconds = 15;

    @Option(
            names = "--write",
            description = "Runs each fault three times. Renews the rows of faults behind proxies in"
                    + " docs/performance.md, and writes the other rows into target/bench/failover.md.")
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

    private boolean hasRowsToWrite(List<Scenario> faults, List<Noticed> measured) {
        return writes && measured.stream().map(Noticed::scenario).anyMatch(faults::contains);
    }

    /** With {@code --write}, renews the rows of the manual that this run has measured. */
    private void writeIntoManual(List<Scenario> faults, List<Noticed> measured) throws IOException {
        if (hasRowsToWrite(faults, measured)) {
            ManualPage.write(PAGE, TABLE, Noticed.summary(faults, measured, ManualPage.read(PAGE, TABLE), note()));
        }
    }

    private void writeOutsideManual(List<Scenario> faults, List<Noticed> measured) throws IOException {
        if (hasRowsToWrite(faults, measured)) {
            String table = Noticed.summary(faults, measured, "", note());
            Files.createDirectories(OTHER_FAULTS.getParent());
            Files.writeString(OTHER_FAULTS, table);
            System.out.println("\n" + table + ManualPage.lacks("failover", OTHER_FAULTS));
        }
    }

    private static String note() throws IOException {
        return "Ringleader " + ManualPage.release() + ". All processes shared one machine: " + ManualPage.machine()
                + ".\n";
    }

    @Override
    public Integer call() throws Exception {
        Predicate<String> isChosen = only.asPredicate();
        List<Scenario> proxied = Scenario.behindProxies();
        List<Scenario> direct = Scenario.faults();
        List<Scenario> rings = Scenario.rings();

        List<String> failures = new ArrayList<>();
        try {
            try (FaultTables tables = new FaultTables(isChosen, Duration.ofSeconds(seconds))) {
                failures.addAll(tables.run(repeated(proxied)));
                writeIntoManual(proxied, tables.measured());
                failures.addAll(tables.run(repeated(direct)));
                failures.addAll(tables.run(rings));
                writeOutsideManual(
                        Stream.concat(direct.stream(), rings.stream()).toList(), tables.measured());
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
