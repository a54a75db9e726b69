package io.ringleader.lab.compare;

import static io.ringleader.lab.bench.BenchOptions.Distribution.UNIFORM;
import static io.ringleader.lab.bench.BenchOptions.Distribution.ZIPFIAN;

import io.ringleader.config.ReadPolicy.Mode;
import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchOptions.Distribution;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.util.List;

/** Measures pipelines and large answers: through a proxy in both orders, at the nodes, and at Valkey. */
final class Pipelines extends SeparateTable {
    private static final String NAME = "pipelines";
    private static final String PREFIX = NAME + ": ";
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

    private final List<Line> lines;
    private final double seconds;

    /** @param selected the rows that the user wants, of which this class measures its own */
    Pipelines(List<Row> selected, double seconds, Turns turns) {
        super(
                NAME,
                List.of(
                        ProxiedCluster.withProxies(1),
                        ProxiedCluster.withProxies(1).withOnePartition(),
                        ProxiedCluster.withProxyOrderedByKey(),
                        new ZonedCluster("Ringleader, no proxy", Mode.INDEX, Ringleader.PROGRAM),
                        new ZonedCluster(
                                "Ringleader, no proxy" + Candidate.ONE_PARTITION, Mode.INDEX, Ringleader.PROGRAM),
                        Redis.valkey(true)),
                turns);
        lines = LINES.stream().filter(line -> selected.contains(line.row())).toList();
        this.seconds = seconds;
    }

    @Override
    boolean hasAllRows() {
        return lines.equals(LINES);
    }

    @Override
    void measure(int rounds) throws IOException, InterruptedException, BenchException {
        for (Candidate system : systems) {
            turns.start(system);
        }
        for (int valueBytes : lines.stream().map(Line::valueBytes).distinct().toList()) {
            measureInTurn(
                    lines.stream().filter(line -> line.valueBytes == valueBytes).toList(), rounds);
        }
    }

    /** Stores the items that these lines share, warms up, and measures the lines. */
    private void measureInTurn(List<Line> sharing, int rounds)
            throws IOException, InterruptedException, BenchException {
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
                    add(line.row(), system, round, perSecond);
                }
            }
        }
    }
}
