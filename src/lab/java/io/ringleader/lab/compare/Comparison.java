package io.ringleader.lab.compare;

import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.ring.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures several systems, or two builds of Ringleader, in turn and several times over. If all systems and all rows are
 * measured, it writes the page and the plots of {@code docs}, and the figures in the README.
 */
@Command(name = "bench", mixinStandardHelpOptions = true)
final class Comparison implements Callable<Integer> {
    /** The shortest measurement that may be published. A shorter one is only a trial. */
    private static final int ROUNDS_MIN = 3;

    private static final double SECONDS_MIN = 5;

    @Option(names = "--seconds", defaultValue = "10", description = "Of each measurement (${DEFAULT-VALUE}).")
    private double seconds;

    @Option(names = "--rounds", defaultValue = "5", description = "How often all is measured (${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--rows", description = "Only rows in whose titles this regular expression is found.")
    private String regex = "";

    @Option(names = "--old", description = "A jar or a checkout of an earlier build, to measure beside this build.")
    private String old;

    @Option(names = "--only", split = ",", description = "Only systems whose names contain one of these.")
    private List<String> only = List.of();

    @Option(names = "--memory-and-fail-over", description = "Renew only these two lines of the page.")
    private boolean onlyMemoryAndFailOver;

    @Option(names = "--work", defaultValue = "target/bench", description = "For data, on the disk to be measured.")
    private Path work;

    @Option(names = "--docs", defaultValue = "docs", description = "Where the page goes (${DEFAULT-VALUE}).")
    private Path docs;

    /** @param args see {@code --help} */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Comparison()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (onlyMemoryAndFailOver) {
            return renewMemoryAndFailOver();
        }
        List<Row> rows;
        List<Candidate> systems;
        try {
            require(rounds >= 1, "ROUNDS is " + rounds + ", but must be at least 1.");
            require(seconds > 0, "SECONDS is " + seconds + ", but must be more than 0.");
            rows = Rows.matching(regex);
            systems = systems(rows);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        return compare(rows, systems) ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private int renewMemoryAndFailOver() throws IOException, InterruptedException {
        installOthers();
        Rounds measured = new Rounds(List.of(), List.of(), seconds, work);
        measured.memoryAndFailOver();
        Path page = docs.resolve("benchmarks.md");
        Files.writeString(page, Summary.intoPage(Files.readString(page), measured.figures));
        Rounds.say("Written: " + page);
        return measured.problems.isEmpty() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private static void installOthers() throws IOException, InterruptedException {
        new ProcessBuilder("src/lab/bin/install-databases.sh")
                .inheritIO()
                .start()
                .waitFor();
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Returns the systems to measure. */
    private List<Candidate> systems(List<Row> rows) throws IOException {
        List<Candidate> all = all(old == null ? null : EarlierBuild.copy(old, work.resolve("old")));
        List<Candidate> named = all.stream()
                .filter(system -> only.isEmpty()
                        // to compare two builds, one kind of cluster is enough
                        ? old == null || system.shape().equals(all.get(0).shape())
                        : only.stream().anyMatch(system.name::contains))
                .toList();
        require(!named.isEmpty(), "No name of a system contains one of " + only + ". The systems are:" + names(all));
        List<Candidate> systems =
                named.stream().filter(system -> Rows.areFor(system, rows)).toList();
        require(!systems.isEmpty(), "None of the rows that match ROWS is measured for these systems:" + names(named));
        return systems;
    }

    private static String names(List<Candidate> systems) {
        return systems.stream().map(system -> "\n  " + system.name).collect(Collectors.joining());
    }

    /** @param oldProgram starts the old build; null if there is none */
    private static List<Candidate> all(String oldProgram) {
        Stream<Ringleader> clusters =
                Stream.of(new Ringleader(3), Ringleader.withClientsAtLeader(3), new Ringleader(1));
        Stream<Candidate> others = Stream.of(new Memcached(1024), new Redis(false), new Redis(true), new Etcd());
        Stream<Candidate> builds = clusters.flatMap(cluster -> oldProgram == null
                ? Stream.of(cluster)
                : Stream.of(cluster.of("old", oldProgram), cluster.of("new", Ringleader.PROGRAM)));
        // an old build may not know copysets
        Stream<Candidate> scaled = ScaledCluster.ALL.stream()
                .flatMap(cluster -> oldProgram == null || cluster.layout != Layout.SPREAD
                        ? Stream.of(cluster)
                        : Stream.of(cluster.of("old", oldProgram), cluster.of("new", Ringleader.PROGRAM)));
        return Stream.of(builds, others, scaled).flatMap(systems -> systems).toList();
    }

    /** Returns false if all measurements have failed. */
    private boolean compare(List<Row> rows, List<Candidate> systems) throws IOException, InterruptedException {
        if (systems.stream().anyMatch(system -> !(system instanceof Ringleader || system instanceof ScaledCluster))) {
            installOthers();
        }
        List<Candidate> installed =
                systems.stream().filter(system -> system.version() != null).toList();
        List<ScaledCluster> scaled = installed.stream()
                .filter(ScaledCluster.class::isInstance)
                .map(ScaledCluster.class::cast)
                .toList();
        Rounds measured = new Rounds(
                installed.stream().filter(system -> !scaled.contains(system)).toList(), rows, seconds, work);
        systems.stream()
                .filter(system -> !installed.contains(system))
                .forEach(system -> measured.problem(system.name + " is not installed and was left out."));
        boolean whole = old == null && only.isEmpty() && rows.equals(Rows.ALL) && installed.equals(systems);
        if (old != null) {
            measured.runSideBySide(rounds);
        }
        for (int round = 1; old == null && round <= rounds; round++) {
            measured.run(round, whole && round == 1);
        }
        new ScaleOut(measured, rows, rounds, seconds, work).run(scaled);
        if (measured.figures.rows().isEmpty()) {
            System.err.println("Nothing could be measured. See above what went wrong.");
            return false;
        }
        boolean trial = !whole || rounds < ROUNDS_MIN || seconds < SECONDS_MIN;
        if (!trial) {
            measured.memoryAndFailOver();
        }
        Path target = trial ? work : docs;
        Page page =
                new Page(command(), measured.figures, installed, measured.commands, measured.problems, rounds, trial);
        Files.writeString(target.resolve("benchmarks.md"), page.render(measured.plots.names()));
        measured.plots.write(target);
        if (!trial && docs.equals(Path.of("docs"))) {
            Path readme = Path.of("README.md");
            Files.writeString(readme, Summary.intoReadme(Files.readString(readme), measured.figures));
        }
        Rounds.say("\n" + page.table());
        measured.problems.forEach(Rounds::say);
        Rounds.say("Written: " + target.resolve("benchmarks.md")
                + (trial ? " (a short or incomplete run does not go into " + docs + ")" : ""));
        return true;
    }

    private String command() {
        return "make bench SECONDS=" + Figures.number(seconds).replaceAll("\\.0+$", "") + " ROUNDS=" + rounds
                + (regex.isEmpty() ? "" : " ROWS='" + regex + "'")
                + (old == null ? "" : " OLD='" + old + "'")
                + (only.isEmpty() ? "" : " ARGS='--only \"" + String.join(",", only) + "\"'");
    }
}
