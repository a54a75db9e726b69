package io.ringleader.lab.compare;

import static io.ringleader.lab.bench.BenchOptions.Distribution.UNIFORM;
import static io.ringleader.lab.bench.BenchOptions.Distribution.ZIPFIAN;

import io.ringleader.config.ReadPolicy.Mode;
import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchOptions.Distribution;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures pipelines and large answers: through a proxy in both orders, at the nodes, and at Valkey. These rows have a table of
 * their own.
 */
final class Pipelines {
    private static final String PREFIX = "pipelines: ";
    private static final int LARGE_KEYS = 40;
    private static final int LARGE_BYTES = 1_000_000;

    private record Line(String title, int clients, int pipeline, double getRatio, Distribution use, int valueBytes) {
        Row row() {
            return new Row(PREFIX + title, "per second", true);
        }

        int keys() {
            return valueBytes == LARGE_BYTES ? LARGE_KEYS : Load.KEYS;
        }

        BenchOptions options(Candidate system, double seconds) {
            return new BenchOptions.Builder(system.protocol, system.servers)
                    .connections(clients, pipeline)
                    .keys(keys(), use)
                    .valueBytes(valueBytes, valueBytes)
                    .verify(valueBytes != LARGE_BYTES) // the check of a large value would take longer than its get
                    .getRatio(getRatio)
                    .seconds(Turns.LEAD_IN_SECONDS, seconds)
                    .build();
        }
    }

    /** The large values come last, because they replace small values. */
    private static final List<Line> LINES = List.of(
            new Line("9:1, pipelines of 100", 12, 100, 0.9, UNIFORM, Load.VALUE_BYTES),
            new Line("9:1, pipelines of 100, popular keys", 12, 100, 0.9, ZIPFIAN, Load.VALUE_BYTES),
            new Line("sets, pipelines of 16", 50, 16, 0, UNIFORM, Load.VALUE_BYTES),
            new Line("sets, pipelines of 16, popular keys", 50, 16, 0, ZIPFIAN, Load.VALUE_BYTES),
            new Line("gets of 1 MB", 6, 1, 1, UNIFORM, LARGE_BYTES));

    static final List<Row> ROWS = LINES.stream().map(Line::row).toList();

    private final Figures figures = new Figures();
    private final List<Candidate> systems = new ArrayList<>(List.of(
            ProxiedCluster.withProxies(1),
            ProxiedCluster.withProxyOrderedByKey(),
            new ZonedCluster("Ringleader, no proxy", Mode.INDEX, Ringleader.PROGRAM),
            Redis.valkey(true)));
    private final List<Line> lines;
    private final double seconds;
    private final Turns turns;

    /** @param selected the rows that the user wants, of which this class measures its own */
    Pipelines(List<Row> selected, double seconds, Turns turns) {
        lines = LINES.stream().filter(line -> selected.contains(line.row())).toList();
        this.seconds = seconds;
        this.turns = turns;
    }

    /** Measures the rows, and prints their table. Returns whether the table has all rows and all systems. */
    boolean run(int rounds) throws IOException, InterruptedException {
        boolean isAnyMissing = systems.removeIf(system -> !system.isInstalled());
        try {
            for (Candidate system : systems) {
                turns.start(system);
            }
            for (int valueBytes :
                    lines.stream().map(Line::valueBytes).distinct().toList()) {
                measure(
                        lines.stream()
                                .filter(line -> line.valueBytes == valueBytes)
                                .toList(),
                        rounds);
            }
        } catch (BenchException e) {
            throw new IOException("The rows of pipelines could not be measured: " + e.getMessage(), e);
        } finally {
            turns.stop(systems);
        }
        turns.report("pipelines.md", Table.ofFirstBesideOthers(figures.rows(), Pipelines::title, figures, systems));
        return !isAnyMissing && lines.equals(LINES);
    }

    /** Stores the items that these lines share, warms up, and measures the lines. */
    private void measure(List<Line> sharing, int rounds) throws IOException, InterruptedException, BenchException {
        Line first = sharing.get(0);
        for (Candidate system : systems) {
            turns.giveTo(system);
            ReadModes.load(system.storing(first.keys(), first.valueBytes, true));
            turns.warmUp(system, sharing, line -> ReadModes.load(line.options(system, Turns.WARM_LOAD_SECONDS)));
        }
        for (int round = 1; round <= rounds; round++) {
            for (Line line : sharing) {
                for (Candidate system : Turns.order(systems, round)) {
                    double perSecond = turns.measure(system, () -> ReadModes.load(line.options(system, seconds)))
                            .perSecond();
                    Rounds.say(system.name + ": " + title(line.row()) + ": " + Figures.number(perSecond));
                    figures.add(line.row(), system.name, round, perSecond);
                }
            }
        }
    }

    private static String title(Row row) {
        return row.title().substring(PREFIX.length()) + ", " + row.unit();
    }

    /** Returns the table of the manual, and the lines below it. */
    String summary(String command) throws IOException {
        return Table.ofSystems(figures.rows(), Pipelines::title, figures, systems)
                + Summary.origin(systems, command)
                + turns.remarks();
    }
}
