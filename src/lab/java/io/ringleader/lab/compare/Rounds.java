package io.ringleader.lab.compare;

import io.ringleader.bench.Application;
import io.ringleader.bench.BenchException;
import io.ringleader.bench.BenchOptions;
import io.ringleader.bench.BenchResult;
import io.ringleader.bench.LoadGenerator;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.Load.Kind;
import io.ringleader.lab.compare.Load.Quantity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Measures the same rows of all systems, round by round, and keeps the results. */
final class Rounds {
    private static final int SYNCS = 1000;
    private static final double SHOWN_MICROS_MIN = 0.05;

    /**
     * How long a new cluster runs before its first measurement. In this time, three Java virtual machines on two cores
     * compile the busiest code.
     */
    static final double WARM_SECONDS = 16;
    /** The same before loads of another kind. Most of their code is compiled already. */
    static final double WARM_MORE_SECONDS = 8;

    /** With large values, the warm-up writes this much. Then the log has its usual length, and reuses its files. */
    private static final double WARM_BYTES = 2e9;

    final Figures figures = new Figures();
    /** The command of each load, by its name. */
    final Map<String, String> commands = new LinkedHashMap<>();

    final List<String> problems = new ArrayList<>();
    private final List<Candidate> candidates;
    private final List<Row> rows;
    private final double seconds;
    private final Path work;
    private final long begunNanos = System.nanoTime();

    /**
     * @param seconds length of each measurement
     * @param work for data, on the disk to be measured
     */
    Rounds(List<Candidate> candidates, List<Row> rows, double seconds, Path work) {
        this.candidates = candidates;
        this.rows = rows;
        this.seconds = seconds;
        this.work = work;
    }

    /** Measures each system once. Only one system runs at a time. */
    void run(int round) throws InterruptedException {
        for (Candidate candidate : inTurn(candidates, round)) {
            run(List.of(candidate), round, round);
        }
    }

    /**
     * Measures the builds of a cluster and the other systems, which run at the same time and get each load in turn. The
     * speed of a machine can change by a fifth within a minute, so small differences show only if the turns are short.
     */
    void runSideBySide(int rounds) throws InterruptedException {
        List<String> shapes = candidates.stream()
                .filter(Ringleader.class::isInstance)
                .map(Candidate::shape)
                .distinct()
                .toList();
        for (String shape : shapes.isEmpty() ? List.of("") : shapes) {
            run(
                    candidates.stream()
                            .filter(each -> each.shape().equals(shape) || !(each instanceof Ringleader))
                            .toList(),
                    1,
                    rounds);
        }
    }

    /** Suppose the machine becomes slower and slower. In a fixed order, the last system would always seem slower. */
    static <S extends Candidate> List<S> inTurn(List<S> systems, int round) {
        List<S> turn = new ArrayList<>(systems);
        if (round % 2 == 0) {
            Collections.reverse(turn);
        }
        return turn;
    }

    private void run(List<Candidate> together, int firstRound, int lastRound) throws InterruptedException {
        if (together.isEmpty()) {
            return;
        }
        String what = together.stream().map(each -> each.name).collect(Collectors.joining(" and ")) + " in round "
                + firstRound + (lastRound > firstRound ? " to " + lastRound : "");
        say("\n== " + what + ", after " + (System.nanoTime() - begunNanos) / 1_000_000_000 + " s");
        try {
            measure(together, firstRound, lastRound);
        } catch (BenchException | IOException e) {
            problem(what + ": " + e.getMessage());
        } finally {
            for (Candidate candidate : together) {
                candidate.stop();
            }
        }
    }

    private void measure(List<Candidate> together, int firstRound, int lastRound)
            throws BenchException, IOException, InterruptedException {
        Map<Kind, List<Load>> groups = Rows.loads(rows, together.get(0)).stream()
                .collect(Collectors.groupingBy(load -> load.warmUp().kind(), LinkedHashMap::new, Collectors.toList()));
        for (Candidate candidate : together) {
            Path directory = Candidate.emptied(work.resolve("data" + together.indexOf(candidate)))
                    .toAbsolutePath();
            measureDisk(candidate, firstRound, directory);
            if (!groups.isEmpty()) {
                candidate.start(directory);
                run(candidate, "store all keys", candidate.storing(Load.KEYS, Load.VALUE_BYTES, true));
            }
        }
        double warmSeconds = WARM_SECONDS;
        for (List<Load> group : groups.values()) {
            for (Load warmUp : group.stream().map(Load::warmUp).distinct().toList()) {
                for (Candidate candidate : together) {
                    if (group.stream().anyMatch(load -> load.suits(candidate))) {
                        warmUp(candidate, warmUp, warmSeconds);
                    }
                }
                warmSeconds = WARM_MORE_SECONDS;
            }
            for (Load load : group) {
                for (int round = firstRound; round <= lastRound; round++) {
                    for (Candidate candidate : inTurn(together, round)) {
                        if (load.suits(candidate)) {
                            measure(candidate, round, load);
                        }
                    }
                }
            }
        }
    }

    /** The code of other systems is compiled already, so they need only a moment. */
    private void warmUp(Candidate candidate, Load load, double javaSeconds)
            throws BenchException, InterruptedException {
        if (load.kind().needsOwnItems()) {
            run(candidate, "store the items of the next load", candidate.storing(load.keys(), load.valueBytes(), true));
        }
        boolean isJava = candidate instanceof Ringleader;
        BenchOptions options =
                load.options(candidate, isJava ? javaSeconds : javaSeconds / 8).build();
        double bytes = 0;
        BenchResult result;
        do {
            result = run(candidate, load.name(), options, load.kind().application(), new LoadGenerator.Observer() {});
            bytes += result.perSecond() * options.seconds() * options.valueMaxBytes();
        } while (isJava && load.kind().hasLargeSets() && bytes < WARM_BYTES && result.errors() == 0 && bytes > 0);
    }

    private void measureDisk(Candidate candidate, int round, Path directory) throws IOException, InterruptedException {
        for (Row sync : List.of(Rows.SYNC, Rows.SYNC_OF_THREE)) {
            if (rows.contains(sync)) {
                int files = sync.equals(Rows.SYNC) ? 1 : 3;
                figures.add(sync, candidate.name, round, DiskSync.medianNanos(directory, SYNCS, files) / 1e3);
            }
        }
    }

    private void measure(Candidate candidate, int round, Load load)
            throws BenchException, IOException, InterruptedException {
        BenchOptions options = load.options(candidate, seconds).build();
        Meter meter = new Meter(candidate, work);
        Application application = load.kind().application();
        Backups backups = load.kind() == Kind.FULL_CACHE ? Backups.begin((Ringleader) candidate, work) : null;
        try {
            meter.finish(run(candidate, load.name(), options, application, meter));
        } finally {
            for (String failure : backups == null ? List.<String>of() : backups.finish()) {
                meter.backupFailed();
                problem(candidate.name + ", " + load.name() + ": a backup failed: " + failure);
            }
        }
        if (load.quantities().contains(Quantity.BUSIEST_THREAD)) {
            say(meter.threadMicros().stream()
                    .filter(thread -> thread.getValue() >= SHOWN_MICROS_MIN)
                    .map(thread -> thread.getKey() + " " + Figures.number(thread.getValue()))
                    .collect(Collectors.joining(", ", "us per command: ", "")));
        }
        for (Quantity quantity : load.quantities()) {
            double figure = quantity.of(meter);
            if (rows.contains(load.row(quantity)) && Double.isFinite(figure)) {
                figures.add(load.row(quantity), candidate.name, round, figure);
            }
        }
        // "ringleader bench" has no option for the commands of an application
        if (application == null) {
            // the commands of other systems differ only in addresses and rates
            commands.putIfAbsent(load.name(), options.asCommand());
        }
    }

    private BenchResult run(Candidate candidate, String name, BenchOptions options)
            throws BenchException, InterruptedException {
        return run(candidate, name, options, null, new LoadGenerator.Observer() {});
    }

    private BenchResult run(
            Candidate candidate,
            String name,
            BenchOptions options,
            Application application,
            LoadGenerator.Observer observer)
            throws BenchException, InterruptedException {
        BenchResult result = new LoadGenerator(options, application, observer).run();
        say(candidate.name + ": " + name
                + (options.ratePerSecond() > 0 ? " at " + Math.round(options.ratePerSecond()) + "/s" : ""));
        say(result.asText(Double.NaN));
        if (result.errors() > 0) {
            problem(candidate.name + ", " + name + ": " + result.errors() + " errors, such as " + result.texts());
        }
        return result;
    }

    /** Measures how many items fit into the memory of the systems, and how soon they replace a dead leader. */
    void memoryAndFailOver() throws InterruptedException {
        try {
            Capacity.measure(Capacity.ITEMS, work)
                    .forEach((system, items) -> figures.add(Rows.CAPACITY, system, 1, items));
            for (int round = 1; round <= FailOver.KILLS; round++) {
                failOver(Ringleader.withOneLeader(3), round);
                failOver(new Etcd(), round);
            }
        } catch (BenchException | IOException e) {
            problem("Memory and fail-over: " + e.getMessage());
        }
    }

    private <S extends Candidate & FailOver.Elects> void failOver(S system, int round)
            throws IOException, InterruptedException {
        if (system.version() != null) {
            double millis = FailOver.millis(system, work);
            say(system.name + " has a new leader after " + Math.round(millis) + " ms");
            figures.add(Rows.FAIL_OVER, system.name, round, millis);
        }
    }

    void problem(String line) {
        problems.add(line);
        say(line);
    }

    static void say(String line) {
        System.out.println(line);
    }
}
