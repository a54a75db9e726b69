package io.ringleader.lab.faults.jepsen;

import io.ringleader.config.CommandOrder;
import io.ringleader.config.ReadPolicy.Mode;
import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.faults.jepsen.Finding.Validity;
import io.ringleader.lab.faults.jepsen.JepsenRun.Plan;
import io.ringleader.lab.faults.jepsen.JepsenRun.Result;
import io.ringleader.lab.faults.namespaces.UnavailableException;
import io.ringleader.lab.mutants.MutantClasses;
import io.ringleader.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The program behind {@code make jepsen}. Runs the selected workloads under the selected nemeses, or all of them. Ends
 * with 1 if a run is invalid or not ready, 2 after wrong arguments, 3 if this machine cannot run it, and otherwise 0.
 */
public final class Jepsen {
    private static final String JAR = "target/ringleader.jar";
    private static final Path DIRECTORY = Path.of("build", "jepsen");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss");
    /**
     * How long a run takes besides its attacks: to start the nodes, repair the faults, read everything and judge it.
     * Measured on two cores.
     */
    private static final Duration AROUND = Duration.ofSeconds(15);

    private static final Duration ATTACKS_MIN = Duration.ofSeconds(20);
    private static final Duration CHECK_LIMIT = Duration.ofSeconds(60);
    private static final String ROW = "| %-12s | %-18s | %7s | %7s | %6s | %6s | %6s | %-10s | %s%n";

    private final Settings settings;
    private final List<Result> results = new ArrayList<>();
    private final Map<String, String> unavailable = new TreeMap<>();

    /** The options of the command line. The expressions must match a whole name. */
    private record Settings(
            Duration time,
            Pattern workloads,
            Pattern nemeses,
            List<Mode> reads,
            List<Integer> proxies,
            List<CommandOrder> orders,
            String mutant,
            long seed,
            boolean writes) {
        static Settings of(String[] given) {
            String[] args =
                    Stream.of(given).filter(word -> !word.equals("--write")).toArray(String[]::new);
            Duration time = Duration.ofMinutes(60);
            String workloads = ".*";
            String nemeses = ".*";
            List<Mode> reads = List.of(Mode.INDEX, Mode.LOCAL, Mode.INDEX, Mode.LOCAL, Mode.LEASE);
            List<Integer> proxies = List.of(0, 0, 0, 3);
            List<CommandOrder> orders = List.of(CommandOrder.CONNECTION, CommandOrder.CONNECTION, CommandOrder.KEY);
            String mutant = "";
            long seed = System.currentTimeMillis();
            for (int i = 0; i < args.length; i += 2) {
                String value = i + 1 < args.length ? args[i + 1] : "";
                switch (args[i]) {
                    case "--minutes" -> time = Duration.ofSeconds(Math.round(60 * Double.parseDouble(value)));
                    case "--workload" -> workloads = value.isEmpty() ? ".*" : value;
                    case "--nemesis" -> nemeses = value.isEmpty() ? ".*" : value;
                    case "--reads" -> reads = List.of(modeOf(value));
                    case "--proxies" -> proxies = List.of(proxiesOf(value));
                    case "--order" -> orders = List.of(orderOf(value));
                    case "--mutant" -> mutant = value;
                    case "--seed" -> seed = Long.parseLong(value);
                    default -> throw new IllegalArgumentException("There is no option " + args[i] + ".");
                }
            }
            return new Settings(
                    time,
                    Pattern.compile(workloads),
                    Pattern.compile(nemeses),
                    reads,
                    proxies,
                    orders,
                    mutant,
                    seed,
                    args.length < given.length);
        }
    }

    private static Mode modeOf(String word) {
        for (Mode mode : Mode.values()) {
            if (mode.word().equals(word)) {
                return mode;
            }
        }
        throw new IllegalArgumentException("--reads is \"" + word + "\", but must be index, local or lease.");
    }

    private static CommandOrder orderOf(String word) {
        return CommandOrder.of(word)
                .orElseThrow(() ->
                        new IllegalArgumentException("--order is \"" + word + "\", but must be connection or key."));
    }

    private static int proxiesOf(String word) {
        if (!word.matches("[0-5]")) {
            throw new IllegalArgumentException("--proxies is \"" + word + "\", but must be a number from 0 to 5.");
        }
        return Integer.parseInt(word);
    }

    /** Returns the choice for the run with this number. The runs use all choices in turn. */
    private <T> T inTurn(List<T> choices, int number) {
        return choices.get(Math.floorMod(settings.seed() + number, choices.size()));
    }

    private record Combination(String workload, Supplier<Workload> work, Nemesis nemesis) {}

    private Jepsen(Settings settings) {
        this.settings = settings;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        int code;
        try {
            code = new Jepsen(Settings.of(args)).run();
        } catch (IllegalArgumentException e) {
            System.err.println("jepsen: " + e.getMessage());
            code = 2;
        } catch (UnavailableException e) {
            System.err.println("jepsen: nothing was tested. " + e.getMessage());
            code = 3;
        }
        System.exit(code);
    }

    private int run() throws IOException, InterruptedException {
        List<Combination> combinations = combinations();
        Duration share = settings.time().dividedBy(combinations.size()).minus(AROUND);
        boolean allFit = share.compareTo(ATTACKS_MIN) >= 0;
        Duration attacks = allFit ? share : ATTACKS_MIN;
        if (!allFit) {
            System.out.println("MINUTES may be too short for all of these runs. No run begins after that time:");
        }
        System.out.println(combinations.size() + " runs, each with attacks for " + attacks.toSeconds() + " s, seed "
                + settings.seed() + (settings.mutant().isEmpty() ? "" : ", with the mutant " + settings.mutant()));
        long endNanos = System.nanoTime() + settings.time().toNanos();
        int number = 0;
        for (Combination each : combinations) {
            if (!allFit && number > 0 && System.nanoTime() - endNanos >= 0) {
                break;
            }
            number++;
            Mode reads = inTurn(settings.reads(), number);
            Plan plan = new Plan(
                    each.workload(),
                    each.work().get(),
                    each.nemesis(),
                    attacks,
                    CHECK_LIMIT,
                    settings.seed() + number,
                    reads,
                    inTurn(settings.proxies(), number),
                    inTurn(settings.orders(), number),
                    changedClasses(reads),
                    settings.mutant());
            String name = each.workload() + "-" + each.nemesis().name() + "-" + reads.word()
                    + (plan.proxies() > 0 ? "-proxies" : "") + (plan.order() == CommandOrder.KEY ? "-key-order" : "");
            Path directory = DIRECTORY.resolve(LocalDateTime.now().format(TIME) + "-" + name);
            String title = "[" + number + "/" + combinations.size() + " " + name + "]";
            try {
                Result result = new JepsenRun(plan, directory, new Progress(System.out, title)).run();
                results.add(result);
                System.out.println(
                        title + " valid? " + result.validity().edn + " " + result.complaints() + "  " + directory);
            } catch (UnavailableException e) {
                if (results.isEmpty()) {
                    throw e;
                }
                unavailable.put(name, e.getMessage());
                System.out.println(title + " not done: " + e.getMessage());
            }
        }
        Verdicts verdicts = new Verdicts(results);
        printSummary(verdicts);
        if (settings.writes()) {
            Files.createDirectories(DIRECTORY);
            Files.writeString(DIRECTORY.resolve("summary.md"), summary(verdicts) + verdicts.table() + notDone());
        }
        return verdicts.exitCode();
    }

    private String notDone() {
        return unavailable.isEmpty()
                ? ""
                : "\nThe machine could not do these runs: " + String.join(", ", unavailable.keySet()) + ".\n";
    }

    private String summary(Verdicts verdicts) throws IOException {
        String command = "make jepsen MINUTES=" + settings.time().toMinutes()
                + option("WORKLOAD", settings.workloads().pattern(), ".*")
                + option("NEMESIS", settings.nemeses().pattern(), ".*")
                + option("MUTANT", settings.mutant(), "");
        return String.format(
                Locale.ROOT,
                """
                **%s**
                They had %,d operations and %d faults, with %d workloads and %d nemeses.
                In %d runs, the clients used proxies.
                The commit was %s, and the machine had %s:

                    %s ARGS='--seed %d%s%s%s --write'
                """,
                verdicts.counts(),
                results.stream().mapToLong(each -> each.counts().asked()).sum(),
                results.stream().mapToLong(Result::faults).sum(),
                results.stream().map(each -> each.plan().workload()).distinct().count(),
                results.stream()
                        .map(each -> each.plan().nemesis().name())
                        .distinct()
                        .count(),
                results.stream().filter(each -> each.plan().proxies() > 0).count(),
                Version.commit(),
                ManualPage.machine(),
                command,
                settings.seed(),
                settings.reads().size() == 1
                        ? " --reads " + settings.reads().get(0).word()
                        : "",
                settings.proxies().size() == 1
                        ? " --proxies " + settings.proxies().get(0)
                        : "",
                settings.orders().size() == 1
                        ? " --order " + settings.orders().get(0).word()
                        : "");
    }

    private static String option(String name, String value, String usual) {
        return value.equals(usual) ? "" : " " + name + "='" + value + "'";
    }

    /** Returns all selected pairs. The first few of them have as many different workloads and nemeses as possible. */
    private List<Combination> combinations() {
        List<String> workloads = new ArrayList<>(Workloads.all().keySet());
        workloads.removeIf(settings.workloads().asMatchPredicate().negate());
        List<Nemesis> nemeses = new ArrayList<>(Nemeses.all());
        nemeses.removeIf(nemesis -> !settings.nemeses().matcher(nemesis.name()).matches());
        Collections.shuffle(workloads, new Random(settings.seed()));
        List<Combination> combinations = new ArrayList<>();
        for (int shift = 0; shift < workloads.size(); shift++) {
            for (int i = 0; i < nemeses.size(); i++) {
                String workload = workloads.get((i + shift) % workloads.size());
                combinations.add(new Combination(workload, Workloads.all().get(workload), nemeses.get(i)));
            }
        }
        if (combinations.isEmpty()) {
            throw new IllegalArgumentException("No workload is called " + settings.workloads() + " or no nemesis "
                    + settings.nemeses() + ". Workloads: "
                    + String.join(" ", Workloads.all().keySet()) + ". Nemeses: "
                    + String.join(" ", Nemeses.all().stream().map(Nemesis::name).toList()) + ".");
        }
        return combinations;
    }

    /** Compiles the mutant, and for a run with leases the {@link DriftingClocks}. */
    private Optional<Path> changedClasses(Mode reads) throws IOException {
        if (settings.mutant().isEmpty() && reads == Mode.INDEX) {
            return Optional.empty();
        }
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "mutants")), "classes");
        if (!settings.mutant().isEmpty()) {
            MutantClasses.compile(settings.mutant(), JAR, directory);
        }
        if (reads != Mode.INDEX) {
            DriftingClocks.compile(JAR, directory);
        }
        return Optional.of(directory);
    }

    private void printSummary(Verdicts verdicts) {
        System.out.println();
        System.out.printf(ROW, "workload", "nemesis", "ops", "ok", "fail", "info", "faults", "valid?", "not valid");
        for (Result each : results) {
            System.out.printf(
                    ROW,
                    each.plan().workload(),
                    each.plan().nemesis().name(),
                    each.counts().asked(),
                    each.counts().ok(),
                    each.counts().fail(),
                    each.counts().info(),
                    each.faults(),
                    each.validity().edn,
                    each.complaints());
        }
        unavailable.forEach((run, why) -> System.out.println(run + ": not done: " + why));
        Nemeses.UNAVAILABLE.forEach((nemesis, why) -> System.out.println("nemesis " + nemesis + ": " + why));
        System.out.println(results.size() + " runs: " + verdicts.count(Validity.VALID) + " valid, "
                + verdicts.count(Validity.UNKNOWN) + " unknown, " + verdicts.count(Validity.INVALID) + " invalid, "
                + verdicts.count(Validity.NOT_READY) + " not ready"
                + (settings.mutant().isEmpty() ? "" : ", mutant " + settings.mutant()));
    }
}
