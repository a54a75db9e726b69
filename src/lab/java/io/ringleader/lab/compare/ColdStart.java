package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Measures the sets of waiting clients second by second, while Java compiles: in a new cluster, and through a rolling restart.
 * Each round has a new cluster of each build.
 */
final class ColdStart {
    private static final String PREFIX = "start: ";
    private static final int CLIENTS = 50;
    private static final int NEW_SECONDS = 30;
    private static final int RESTART_SECONDS = 45;
    /** A rate counts as reached if it holds for this many seconds in a row. */
    private static final int STEADY_SECONDS = 3;

    private static final Row SERVES = new Row(PREFIX + "new cluster, from the launch until it serves", "s", false);
    private static final Row HALF = new Row(PREFIX + "new cluster, from then until half of the warm rate", "s", false);
    private static final Row NEW_RATE = new Row(PREFIX + "new cluster, mean of " + NEW_SECONDS + " s", "sets/s", true);
    private static final Row WARM = new Row(PREFIX + "new cluster, warm rate", "sets/s", true);
    private static final Row TAKES = new Row(PREFIX + "rolling restart, duration", "s", false);
    private static final Row SLOW = new Row(PREFIX + "rolling restart, time below half of the warm rate", "s", false);
    private static final Row RESTART_RATE =
            new Row(PREFIX + "rolling restart, mean of " + RESTART_SECONDS + " s", "sets/s", true);

    static final List<Row> ROWS = List.of(SERVES, HALF, NEW_RATE, WARM, TAKES, SLOW, RESTART_RATE);

    private final Figures figures = new Figures();
    private final List<Ringleader> builds = new ArrayList<>(List.of(new Ringleader(3)));
    private final List<Row> rows;
    private final Turns turns;

    /** @param selected the rows that the user wants, of which this class measures its own */
    ColdStart(List<Row> selected, List<String> oldPrograms, Turns turns) {
        this.turns = turns;
        rows = ROWS.stream().filter(selected::contains).toList();
        for (String program : oldPrograms) {
            Candidate.output(program, "prepare"); // the present build is prepared, too
            builds.add(builds.get(0).of("old " + builds.size(), program));
        }
        if (oldPrograms.isEmpty()) {
            builds.add(Ringleader.withOnePartition(3));
        }
    }

    /** @param seconds how long the warm rate is measured */
    void run(int rounds, double seconds) throws IOException, InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            for (Ringleader cluster : Turns.order(builds, round)) {
                try {
                    double warmRate = measureNew(cluster, round, seconds);
                    if (!Collections.disjoint(rows, List.of(TAKES, SLOW, RESTART_RATE))) {
                        measureRestart(cluster, round, warmRate);
                    }
                } catch (BenchException | ExecutionException e) {
                    throw new IOException(
                            "The start of " + cluster.name + " could not be measured: " + e.getMessage(), e);
                } finally {
                    turns.stop(List.of(cluster));
                }
            }
        }
        turns.report(
                "start.md",
                table(figures.rows().stream().filter(row -> !ROWS.contains(row)).toList()) + "\n" + table(rows));
    }

    /** Returns the warm rate. */
    private double measureNew(Ringleader cluster, int round, double seconds)
            throws IOException, InterruptedException, BenchException {
        Path directory = turns.admit(cluster);
        long launchedNanos = System.nanoTime();
        cluster.create(directory);
        for (InetSocketAddress node : cluster.servers) {
            cluster.awaitCaughtUp(node);
        }
        figures.add(SERVES, cluster.name, round, (System.nanoTime() - launchedNanos) / 1e9);
        List<Double> rates = turns.measure(cluster, () -> eachSecond(cluster, "new cluster", NEW_SECONDS, round));
        turns.warmUp(cluster, List.of(sets(cluster, 0, 1)), ReadModes::load);
        double warmRate = turns.measure(cluster, () -> ReadModes.load(sets(cluster, Turns.LEAD_IN_SECONDS, seconds)))
                .perSecond();
        figures.add(HALF, cluster.name, round, secondThatReaches(warmRate / 2, rates));
        figures.add(NEW_RATE, cluster.name, round, mean(rates));
        figures.add(WARM, cluster.name, round, warmRate);
        return warmRate;
    }

    /** The clients of a stopped node connect to this node again and again, and send nothing meanwhile. */
    private void measureRestart(Ringleader cluster, int round, double warmRate)
            throws IOException, InterruptedException, BenchException, ExecutionException {
        ScheduledExecutorService operator = Executors.newSingleThreadScheduledExecutor();
        try {
            Callable<Double> restart = () -> {
                long begunNanos = System.nanoTime();
                cluster.restartNodeByNode();
                return (System.nanoTime() - begunNanos) / 1e9;
            };
            Future<Double> seconds = operator.schedule(restart, 2, TimeUnit.SECONDS);
            List<Double> rates =
                    turns.measure(cluster, () -> eachSecond(cluster, "rolling restart", RESTART_SECONDS, round));
            figures.add(TAKES, cluster.name, round, seconds.get());
            figures.add(SLOW, cluster.name, round, (double)
                    rates.stream().filter(rate -> rate < warmRate / 2).count());
            figures.add(RESTART_RATE, cluster.name, round, mean(rates));
        } finally {
            operator.shutdownNow();
        }
    }

    /** Returns the successful sets of each second. */
    private List<Double> eachSecond(Ringleader cluster, String phase, int seconds, int round)
            throws BenchException, InterruptedException {
        List<Double> rates = new ArrayList<>();
        LoadGenerator.Observer observer = new LoadGenerator.Observer() {
            private long errorsBefore;

            @Override
            public void second(LoadGenerator.Progress progress) {
                long errors = progress.errors() - errorsBefore;
                errorsBefore = progress.errors();
                double rate = Math.max(0, progress.perSecond() - errors);
                rates.add(rate);
                String title = phase + ", second " + rates.size();
                figures.add(new Row(PREFIX + title, "sets/s", true), cluster.name, round, rate);
                Rounds.say(cluster.name + ", " + title + ": " + Math.round(rate) + " sets, " + errors + " errors");
            }
        };
        new LoadGenerator(sets(cluster, 0, seconds), observer).run();
        return rates;
    }

    private static BenchOptions sets(Ringleader cluster, double leadInSeconds, double seconds) {
        return new BenchOptions.Builder(cluster.protocol, cluster.servers)
                .connections(CLIENTS, 1)
                .getRatio(0)
                .seconds(leadInSeconds, seconds)
                .build();
    }

    /** Returns the first second, counted from 1, from which the rate holds; infinity if there is no such second. */
    static double secondThatReaches(double wanted, List<Double> rates) {
        for (int i = 0; i + STEADY_SECONDS <= rates.size(); i++) {
            if (Collections.min(rates.subList(i, i + STEADY_SECONDS)) >= wanted) {
                return i + 1;
            }
        }
        return Double.POSITIVE_INFINITY;
    }

    private static double mean(List<Double> rates) {
        return rates.stream().collect(Collectors.averagingDouble(rate -> rate));
    }

    private String table(List<Row> shown) {
        return Table.ofFirstBesideOthers(
                shown, row -> row.title().substring(PREFIX.length()) + ", " + row.unit(), figures, builds);
    }

    /** Returns the table of the manual, and the lines below it. */
    String summary(String command) throws IOException {
        return table(rows) + Summary.origin(builds, command) + turns.remarks();
    }
}
