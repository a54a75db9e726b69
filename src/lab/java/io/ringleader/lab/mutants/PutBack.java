package io.ringleader.lab.mutants;

import io.ringleader.cli.common.LogSettings;
import io.ringleader.lab.mutants.FaultSearch.Finding;
import io.ringleader.lab.sim.Simulation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code make put-back}: puts the faults of {@code faults.toml} back, and simulates clusters until each fault is
 * noticed, see {@link FaultSearch}. The first process weaves the faults into the classes, and a second process searches.
 *
 * <p>Time is processor time divided by the number of cores. So the result does not depend on what else the machine does.
 */
@Command(name = "make put-back", mixinStandardHelpOptions = true)
final class PutBack implements Callable<Integer> {
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int MESSAGE_CHARS_MAX = 200;

    /** A search may miss these faults, because they do harm only after a coincidence that few seeds have. */
    private static final Map<String, String> TOO_RARE = Map.of(
            "a-transaction-takes-effect-twice",
            "the clock of a coordinator must stop while it withdraws, until others have committed and forgotten",
            "half-of-a-transaction-is-committed-if-its-node-takes-a-higher-incarnation",
            "a node must miss a vote of an attempt that asks in turn, and a second process must not use that participant",
            "holds-and-items-end-early-after-a-restart",
            "a restarted leader must fail directly after its first command, and its successor must stamp at once",
            "noreply-client-does-not-learn-that-a-refused-set-failed",
            "with refused_set_removes, a silent set that is too large must be the first write to fail, and its key must have a value",
            "old-commands-take-effect-after-a-stop",
            "a long pause must begin inside a pipeline, and no other fault may explain the late write",
            "reads-fill-the-memory-of-a-new-leader",
            "most disks must begin to hang between an election and its first commit, and hang for minutes",
            "reads-of-expired-items-fill-the-memory-of-a-leader-without-followers",
            "most disks must hang for minutes, and the reads must be larger than the entries that they cause");

    /** These faults change the number of events of many runs, even where they do no harm. */
    private static final Set<String> DISTURBING = Set.of(
            "entries-after-the-snapshot-fill-the-memory-at-every-start",
            "holds-and-items-end-early-after-a-restart",
            "partitions-lose-the-time-of-each-election",
            "reads-fill-the-memory-of-a-new-leader",
            "restarted-node-says-too-soon-that-it-is-caught-up",
            "results-of-gat-fill-the-memory",
            "starved-nodes-lose-their-leaders");

    @Spec
    private CommandSpec command;

    @Option(names = "--only", description = "A regular expression for a part of the names of the faults.")
    private String only = "";

    @Option(names = "--minutes", description = "The search ends if it has noticed no fault for this long.")
    private double minutes = 10;

    @Option(names = "--seed", description = "The first seed; without it, a random one.")
    private long firstSeed = new Random().nextLong(1L << 40);

    @Option(names = "--woven", hidden = true)
    private boolean isWoven;

    private volatile double noticedMinutes;
    private volatile boolean failsWithoutFault;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PutBack()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Mutant> faults =
                Mutant.faults().stream().filter(each -> each.isSelectedBy(only)).toList();
        if (faults.isEmpty()) {
            System.err.println("No name in src/lab/mutants/faults.toml matches \"" + only + "\".");
            return 2;
        }
        return isWoven ? search(faults.stream().map(Mutant::name).toList()) : startSearch(faults);
    }

    private int startSearch(List<Mutant> faults) throws IOException, InterruptedException {
        Path classes = Files.createTempDirectory(Files.createDirectories(Path.of("target", "mutants")), "put-back");
        Weaver.weaveFaults(faults, ChangedClasses.CLASS_PATH, classes);
        List<String> java = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@src/lab/simulator.options",
                "-Dlogback.configurationFile=target/classes/logback.xml",
                "-cp",
                classes + File.pathSeparator + ChangedClasses.CLASS_PATH,
                PutBack.class.getName(),
                "--woven"));
        java.addAll(command.commandLine().getParseResult().originalArgs());
        Process search = new ProcessBuilder(java).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(search::destroyForcibly));
        return search.waitFor();
    }

    private int search(List<String> faults) throws InterruptedException {
        System.setProperty(LogSettings.LEVEL, "off");
        LoggerFactory.getILoggerFactory(); // otherwise slf4j warns that several threads log while it starts
        System.out.println("| fault | seconds | seeds tried | seed | message |\n| --- | ---: | ---: | --- | --- |");
        FaultSearch search = new FaultSearch(faults, DISTURBING, PutBack::failure, this::print);
        AtomicLong seeds = new AtomicLong(firstSeed);
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < CORES; i++) {
            workers.add(new Thread(() -> {
                while (!search.unnoticed().isEmpty() && usedMinutes() - noticedMinutes < minutes) {
                    search.trySeed(seeds.getAndIncrement());
                }
            }));
            workers.get(i).start();
        }
        for (Thread worker : workers) {
            worker.join();
        }
        search.unnoticed()
                .forEach(fault -> System.out.println("| `" + fault + "` | " + usedSeconds() + " | " + search.tried()
                        + " | | **not noticed:** " + TOO_RARE.getOrDefault(fault, "no reason is known") + " |"));
        List<String> missed = search.unnoticed().stream()
                .filter(fault -> !TOO_RARE.containsKey(fault))
                .toList();
        if (!missed.isEmpty()) {
            System.err.println("The simulator does not notice: " + missed);
        }
        return missed.isEmpty() && !failsWithoutFault ? 0 : 1;
    }

    private static Optional<String> failure(long seed, List<String> faults) {
        try {
            return FaultSwitch.with(faults, () -> Simulation.run(seed))
                    .failure()
                    .map(failure -> failure.kind() + ", " + failure.getMessage());
        } catch (RuntimeException | Error escaped) { // a fault may even use up the real heap
            return Optional.of(escaped.toString());
        }
    }

    private void print(Finding finding) {
        List<String> faults = finding.faults();
        failsWithoutFault |= faults.isEmpty();
        noticedMinutes = faults.size() == 1 ? usedMinutes() : noticedMinutes;
        String cause = faults.isEmpty()
                ? "**the unchanged program**"
                : faults.size() == 1 ? "`" + faults.get(0) + "`" : faults.size() + " faults, but none of them alone";
        String message = finding.failure().lines().findFirst().orElse("").replace("|", "\\|");
        System.out.println("| " + cause + " | " + usedSeconds() + " | " + finding.tried() + " | " + finding.seed()
                + " | " + message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX)) + " |");
    }

    private static long usedSeconds() {
        return Math.round(60 * usedMinutes());
    }

    private static double usedMinutes() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 60e3 / CORES;
    }
}
