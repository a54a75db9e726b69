package io.ringleader.lab.compare;

import io.ringleader.config.ReadPolicy.Mode;
import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Measures Ringleader beside etcd and Valkey, or beside earlier builds, as they run in a cloud: with a server and a third
 * of the clients in each of three zones. The systems get each load in turn. These rows have a
 * table of their own.
 */
final class Zones {
    private static final String PREFIX = "zones: ";
    static final long LINK_NANOS = 500_000;

    /** With the work of strace and of a local SSD, a sync then takes about 1 ms. */
    static final long SYNC_NANOS = 700_000;

    private static final int CLIENTS = 48;

    /** All systems keep up with this rate even on two processors, so their latencies can be compared. */
    private static final int RATE = 1_000;

    private static final int KEYS = 10_000;
    private static final double GET_RATIO = 0.9;

    /** @param rate 0 if each client sends its next command when it has its answer */
    private record Traffic(double getRatio, int rate) {}

    private record Line(Row row, Traffic traffic, ToDoubleFunction<BenchResult> figure) {}

    private static final Traffic SETS = new Traffic(0, RATE);
    private static final Traffic MIX = new Traffic(GET_RATIO, RATE);
    private static final Line SET_MEDIAN =
            millis("sets, median", SETS, result -> result.sets().p50Nanos());
    private static final Line GET_MEDIAN =
            millis("9:1, median of gets", MIX, result -> result.gets().p50Nanos());
    private static final Line GET_P99 =
            millis("9:1, p99 of gets", MIX, result -> result.gets().p99Nanos());
    private static final Line SET_RATE = new Line(
            new Row(PREFIX + "sets of waiting clients", "per second", true), new Traffic(0, 0), BenchResult::perSecond);
    private static final List<Line> LINES = List.of(
            SET_MEDIAN,
            millis("sets, p99", SETS, result -> result.sets().p99Nanos()),
            GET_MEDIAN,
            GET_P99,
            millis("9:1, median of sets", MIX, result -> result.sets().p50Nanos()),
            millis("9:1, p99 of sets", MIX, result -> result.sets().p99Nanos()),
            SET_RATE);

    /** The rows of the README, with their titles there. */
    private static final Map<Row, String> IN_README = Map.of(
            SET_MEDIAN.row, "a set, median, ms",
            GET_MEDIAN.row, "a get, median, ms",
            GET_P99.row, "a get, p99, ms",
            SET_RATE.row, "sets per second");

    static final List<Row> ROWS = LINES.stream().map(Line::row).toList();

    private final Figures figures = new Figures();
    private final List<Candidate> systems = new ArrayList<>();
    private final List<Line> lines;
    private final boolean comparesBuilds;
    private final double seconds;
    private final Turns turns;

    /**
     * @param selected the rows that the user wants, of which this class measures its own
     * @param oldPrograms the scripts that start earlier builds, which take the place of the other systems
     */
    Zones(List<Row> selected, List<String> oldPrograms, double seconds, Turns turns) {
        this.turns = turns;
        this.seconds = seconds;
        lines = LINES.stream().filter(line -> selected.contains(line.row)).toList();
        comparesBuilds = !oldPrograms.isEmpty();
        systems.add(new ZonedCluster("Ringleader", Mode.INDEX, Ringleader.PROGRAM));
        for (String program : oldPrograms) {
            systems.add(new ZonedCluster("old " + systems.size(), Mode.INDEX, program));
        }
        if (!comparesBuilds) {
            systems.add(0, ProxiedCluster.withProxyInEachZone());
            systems.add(new ZonedCluster("Ringleader" + Candidate.ONE_PARTITION, Mode.INDEX, Ringleader.PROGRAM));
            systems.add(new ZonedCluster("Ringleader, " + Ringleader.LOCAL_READS, Mode.LOCAL, Ringleader.PROGRAM));
            systems.addAll(List.of(new Etcd(), Redis.valkey(true)));
        }
    }

    private static Line millis(String title, Traffic traffic, ToDoubleFunction<BenchResult> nanos) {
        return new Line(new Row(PREFIX + title, "ms", false), traffic, result -> nanos.applyAsDouble(result) / 1e6);
    }

    /** Measures the rows, prints their table, and writes it to a file. Returns whether all systems were installed. */
    boolean run(int rounds) throws IOException, InterruptedException {
        Delays.requireStrace("zones");
        boolean isAnyMissing = systems.removeIf(system -> !system.isInstalled());
        try {
            List<Traffic> loads = lines.stream().map(Line::traffic).distinct().toList();
            start(loads);
            for (int round = 1; round <= rounds; round++) {
                for (Traffic traffic : loads) {
                    for (Candidate system : Turns.order(systems, round)) {
                        measure(system, traffic, round);
                    }
                }
            }
        } catch (BenchException e) {
            throw new IOException("The rows of zones could not be measured: " + e.getMessage(), e);
        } finally {
            turns.stop(systems);
        }
        turns.report("zones.md", table());
        return !isAnyMissing;
    }

    private void start(List<Traffic> loads) throws IOException, InterruptedException, BenchException {
        for (Candidate system : systems) {
            system.delay(LINK_NANOS, SYNC_NANOS);
            turns.start(system);
            ReadModes.load(system.storing(KEYS, Load.VALUE_BYTES, true));
            // At the low fixed rate alone, Java would need minutes to find the code that is worth compiling.
            List<Traffic> warming = Stream.concat(
                            Stream.of(new Traffic(0.5, 0), new Traffic(GET_RATIO, 0)), loads.stream())
                    .toList();
            turns.warmUp(
                    system, warming, traffic -> ReadModes.load(options(system, traffic, traffic.rate == 0 ? 1 : 0.1)));
        }
    }

    private void measure(Candidate system, Traffic traffic, int round)
            throws IOException, InterruptedException, BenchException {
        BenchResult result = turns.measure(system, () -> ReadModes.load(options(system, traffic, seconds)));
        for (Line line : lines) {
            if (line.traffic.equals(traffic)) {
                double figure = line.figure.applyAsDouble(result);
                Rounds.say(
                        system.name + ": " + line.row.title() + ": " + Figures.number(figure) + " " + line.row.unit());
                figures.add(line.row, system.name, round, figure);
            }
        }
    }

    private static BenchOptions options(Candidate system, Traffic traffic, double forSeconds) {
        return new BenchOptions.Builder(system.protocol, system.servers)
                .connections(CLIENTS, 1)
                .keys(KEYS)
                .valueBytes(Load.VALUE_BYTES, Load.VALUE_BYTES)
                .getRatio(traffic.getRatio)
                .ratePerSecond(traffic.rate)
                .seconds(Turns.LEAD_IN_SECONDS, forSeconds)
                .build();
    }

    private String table() {
        List<Table.Column> columns = new ArrayList<>();
        columns.add(new Table.Column("", false, row -> row.title().substring(PREFIX.length()) + ", " + row.unit()));
        for (Candidate system : systems) {
            columns.add(new Table.Column(system.name, true, row -> figures.cell(row, system.name)));
        }
        for (Candidate old : comparesBuilds ? systems.subList(1, systems.size()) : List.<Candidate>of()) {
            columns.add(new Table.Column(
                    "times better than " + old.name, true, row -> figures.better(row, systems.get(0).name, old.name)));
        }
        return Table.render(figures.rows(), columns);
    }

    /** Returns the table of the README, and the line below it. */
    String medians() throws IOException {
        return medianTable(figures, systems)
                + "\nMeasured on %s: %s.\n".formatted(ManualPage.machine(), Summary.versions(systems));
    }

    static String medianTable(Figures figures, List<Candidate> systems) {
        List<Table.Column> columns = new ArrayList<>(List.of(new Table.Column("", false, IN_README::get)));
        for (Candidate system : systems) {
            columns.add(new Table.Column(system.name, true, row -> figures.median(row, system.name)));
        }
        return Table.render(ROWS.stream().filter(IN_README::containsKey).toList(), columns);
    }

    /** Returns the table of the manual, and the lines below it. */
    String summary(String command) throws IOException {
        return table() + Summary.origin(systems, command) + turns.remarks();
    }
}
