package io.ringleader.lab.compare;

import io.ringleader.lab.bench.Application;
import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.compare.Load.Kind;
import io.ringleader.lab.compare.Load.Quantity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Measures the same rows of all systems, round by round, and keeps the results. */
final class Rounds {
    private static final int SYNCS = 1000;
    private static final double SHOWN_MICROS_MIN = 0.05;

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
    private final Turns turns;

    /**
     * @param seconds length of each measurement
     * @param work for data, on the disk to be measured
     */
    Rounds(List<Candidate> candidates, List<Row> rows, double seconds, Path work, Turns turns) {
        this.turns = turns;
        this.candidates = candidates;
        this.rows = rows;
        this.seconds = seconds;
        this.work = work;
    }

    /**
     * The other products take turns with the first kind of cluster, also with read leases or 64 partitions. Each further
     * kind of cluster is measured afterwards, because all clusters together would need too much memory.
     */
    void run(int rounds) throws InterruptedException {
        Map<String, List<Candidate>> groups = new LinkedHashMap<>();
        for (Candidate each : candidates) {
            boolean isLater =
                    each instanceof Ringleader cluster && !cluster.hasReadLeases() && !cluster.hasManyPartitions();
            Candidate first = isLater ? each : candidates.get(0);
            groups.computeIfAbsent(first.shape(), shape -> new ArrayList<>()).add(each);
        }
        for (List<Candidate> together : groups.values()) {
            try {
                measureInTurn(new ArrayList<>(together), rounds);
            } finally {
                turns.stop(together);
            }
        }
    }

    private void measureInTurn(List<Candidate> systems, int rounds) throws InterruptedException {
        forEach(systems, 1, system -> {
            Path directory = turns.admit(system);
            for (int round = 1; round <= rounds; round++) {
                measureDisk(system, round, directory);
            }
            if (!Rows.loads(rows, system).isEmpty()) {
                system.start(directory);
                run(system, "store all keys", system.storing(Load.KEYS, Load.VALUE_BYTES, true));
            }
        });
        for (List<Load> family : Rows.families(rows)) {
            forEach(
                    systems,
                    1,
                    system -> warmUp(
                            system,
                            family.stream().filter(load -> load.suits(system)).toList()));
            for (int round = 1; round <= rounds; round++) {
                int number = round;
                for (Load load : family) {
                    forEach(systems, round, system -> measure(system, number, load));
                }
            }
        }
    }

    /** If a system fails, it is stopped and removed from the list, and the other systems go on. */
    private void forEach(List<Candidate> systems, int round, Turns.Step<Candidate> step) throws InterruptedException {
        for (Candidate system : Turns.order(systems, round)) {
            try {
                step.run(system);
            } catch (BenchException | IOException e) {
                problem(system.name + ": " + e.getMessage());
                turns.stop(List.of(system));
                systems.remove(system);
            }
        }
    }

    private void warmUp(Candidate system, List<Load> loads) throws BenchException, IOException, InterruptedException {
        if (loads.isEmpty()) {
            return;
        }
        turns.giveTo(system);
        Load first = loads.get(0);
        if (first.kind().needsOwnItems()) {
            run(system, "store the items of the next load", system.storing(first.keys(), first.valueBytes(), true));
        }
        if (first.kind().hasLargeSets() && system.runsJava()) {
            BenchOptions options = first.options(system, 1).seconds(0, 2).build();
            double bytes = 0;
            BenchResult result;
            do {
                result = run(system, "fill the log", options);
                bytes += result.perSecond() * options.seconds() * options.valueMaxBytes();
            } while (bytes < WARM_BYTES && result.errors() == 0 && bytes > 0);
        }
        turns.warmUp(
                system,
                loads,
                load -> run(
                        system,
                        "warm-up with " + load.name(),
                        load.options(system, Turns.WARM_LOAD_SECONDS).build(),
                        load.kind().application(),
                        new LoadGenerator.Observer() {}));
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
        if (!load.suits(candidate)) {
            return;
        }
        turns.giveTo(candidate);
        BenchOptions options = load.options(candidate, seconds).build();
        Meter meter = new Meter(candidate, work);
        Application application = load.kind().application();
        Backups backups = load.kind() == Kind.FULL_CACHE ? Backups.begin((Ringleader) candidate, work) : null;
        try {
            meter.finish(turns.measure(candidate, () -> run(candidate, load.name(), options, application, meter)));
            say(candidate.name + ", round " + round + ": " + load.name() + "\n"
                    + meter.result().asText(Double.NaN));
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
        if (result.errors() > 0) {
            problem(candidate.name + ", " + name + ": " + result.errors() + " errors, such as " + result.texts());
        }
        return result;
    }

    void problem(String line) {
        problems.add(line);
        say(line);
    }

    static void say(String line) {
        System.out.println(line);
    }
}
