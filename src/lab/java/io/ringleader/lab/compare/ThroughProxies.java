package io.ringleader.lab.compare;

import io.ringleader.config.ReadPolicy.Mode;
import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.bench.ServerCpu;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Measures three nodes behind one proxy, without a proxy, behind HAProxy, and behind 20 proxies. Beside them is
 * memcached behind twemproxy. Each system starts its three servers first, and then its proxies.
 */
final class ThroughProxies extends SeparateTable {
    private static final String NAME = "proxy";
    private static final String PREFIX = NAME + ": ";
    private static final int KEYS = 2_000;

    /** @param rate 0 if each client sends its next command when it has its answer */
    private record Traffic(int clients, double getRatio, int rate, int valueMaxBytes, boolean usesUnixSocket) {
        Traffic(int clients, double getRatio, int rate, int valueMaxBytes) {
            this(clients, getRatio, rate, valueMaxBytes, false);
        }

        boolean suits(Candidate system) {
            if (usesUnixSocket || equals(HUGE)) {
                return system instanceof ProxiedCluster proxied && proxied.hasOneProxy();
            }
            return !measuresMemory() || system instanceof ProxiedCluster || system instanceof Twemproxy;
        }

        /** Loads with large values only measure the memory of a proxy. */
        boolean measuresMemory() {
            return valueMaxBytes > Load.VALUE_BYTES;
        }
    }

    private record Turn(double perSecond, double nodeMicros, double peakMiB) {}

    private record Line(Row row, Traffic traffic, ToDoubleFunction<Turn> figure) {}

    private static final Traffic SETS = new Traffic(60, 0, 0, Load.VALUE_BYTES);
    private static final Traffic GETS = new Traffic(60, 1, 0, Load.VALUE_BYTES);
    private static final Traffic STEADY_SETS = new Traffic(60, 0, 2_000, Load.VALUE_BYTES);
    private static final Traffic MIX = new Traffic(60, 0.9, 0, Load.VALUE_BYTES);
    private static final Traffic UNIX_MIX = new Traffic(60, 0.9, 0, Load.VALUE_BYTES, true);
    private static final Traffic LARGE = new Traffic(200, 0.5, 0, 20_000);
    /** All values have the largest size. They outlive young collections, so this load shows whether old garbage piles up. */
    private static final Traffic HUGE = new Traffic(200, 0.8, 0, 100_000);

    private static final List<Line> LINES = List.of(
            new Line(new Row(PREFIX + "sets of 60 waiting clients", "per second", true), SETS, Turn::perSecond),
            new Line(new Row(PREFIX + "nodes' processor time for such a set", "µs", false), SETS, Turn::nodeMicros),
            new Line(new Row(PREFIX + "the same at 2,000 sets per second", "µs", false), STEADY_SETS, Turn::nodeMicros),
            new Line(new Row(PREFIX + "gets of 60 waiting clients", "per second", true), GETS, Turn::perSecond),
            new Line(new Row(PREFIX + "nine gets to one set", "per second", true), MIX, Turn::perSecond),
            new Line(new Row(PREFIX + "the same through a Unix socket", "per second", true), UNIX_MIX, Turn::perSecond),
            new Line(
                    new Row(PREFIX + "peak memory of a proxy, 200 clients, up to 20 KB", "MiB", false),
                    LARGE,
                    Turn::peakMiB),
            new Line(
                    new Row(PREFIX + "peak memory of a proxy, 200 clients, 100 KB", "MiB", false),
                    HUGE,
                    Turn::peakMiB));

    static final List<Row> ROWS = LINES.stream().map(Line::row).toList();

    private final List<Line> lines;
    private final double seconds;

    /** @param selected the rows that the user wants, of which this class measures its own */
    ThroughProxies(List<Row> selected, double seconds, Turns turns) {
        super(
                NAME,
                List.of(
                        ProxiedCluster.withProxies(1),
                        ProxiedCluster.withProxies(1).withOnePartition(),
                        new ZonedCluster("Ringleader, no proxy", Mode.INDEX, Ringleader.PROGRAM),
                        ProxiedCluster.withHaproxy(),
                        ProxiedCluster.withProxies(20),
                        new Twemproxy()),
                turns);
        lines = LINES.stream().filter(line -> selected.contains(line.row)).toList();
        this.seconds = seconds;
    }

    @Override
    boolean hasAllRows() {
        return lines.equals(LINES);
    }

    @Override
    void measure(int rounds) throws IOException, InterruptedException, BenchException {
        List<Traffic> loads = lines.stream().map(Line::traffic).distinct().toList();
        systems.removeIf(system -> loads.stream().noneMatch(traffic -> traffic.suits(system)));
        for (Candidate system : systems) {
            turns.start(system);
            ReadModes.load(system.storing(KEYS, Load.VALUE_BYTES, true));
            List<Traffic> warming = Stream.of(SETS, GETS, UNIX_MIX)
                    .filter(traffic -> traffic.suits(system))
                    .toList();
            turns.warmUp(system, warming, traffic -> ReadModes.load(options(system, traffic, 1)));
        }
        measureInTurn(
                loads.stream().filter(traffic -> !traffic.measuresMemory()).toList(), rounds);
        // These loads come last, because they replace the values that the gets read. The peak of memory never falls.
        measureInTurn(loads.stream().filter(LARGE::equals).toList(), rounds);
        measureInTurn(loads.stream().filter(HUGE::equals).toList(), rounds);
    }

    /** A system gets all loads of a round one after the other, so that its rows can be compared, too. */
    private void measureInTurn(List<Traffic> loads, int rounds)
            throws IOException, InterruptedException, BenchException {
        for (int round = 1; round <= rounds; round++) {
            for (Candidate system : Turns.order(systems, round)) {
                for (Traffic traffic : loads) {
                    if (traffic.suits(system)) {
                        addTurn(system, traffic, round, turns.measure(system, () -> measureTurn(system, traffic)));
                    }
                }
            }
        }
    }

    private Turn measureTurn(Candidate system, Traffic traffic)
            throws IOException, InterruptedException, BenchException {
        ServerCpu nodes = new ServerCpu(system.pids().subList(0, ZonedCluster.NODES));
        BenchResult result = ReadModes.load(options(system, traffic, seconds), new LoadGenerator.Observer() {
            @Override
            public void counting() {
                nodes.begin();
            }

            @Override
            public void counted() {
                nodes.end();
            }
        });
        double peakMiB = traffic.measuresMemory() ? peakMiB(system) : 0;
        return new Turn(result.perSecond(), nodes.seconds() * 1e6 / (result.perSecond() * seconds), peakMiB);
    }

    /** Returns the most resident memory that the first proxy has had since its start. */
    private static double peakMiB(Candidate system) throws IOException {
        String status = Files.readString(Path.of("/proc/" + system.pids().get(ZonedCluster.NODES) + "/status"));
        return Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+) kB.*", "$1")) / 1024.0;
    }

    private void addTurn(Candidate system, Traffic traffic, int round, Turn turn) {
        for (Line line : lines) {
            if (line.traffic.equals(traffic)) {
                add(line.row, system, round, line.figure.applyAsDouble(turn));
            }
        }
    }

    private static BenchOptions options(Candidate system, Traffic traffic, double forSeconds) {
        return new BenchOptions.Builder(
                        system.protocol,
                        traffic.usesUnixSocket ? List.of(((ProxiedCluster) system).socket) : system.servers)
                .connections(traffic.clients, 1)
                .keys(traffic.equals(HUGE) ? HUGE.clients : KEYS)
                .valueBytes(traffic.equals(HUGE) ? HUGE.valueMaxBytes : Load.VALUE_BYTES, traffic.valueMaxBytes)
                .preload(traffic.measuresMemory())
                .getRatio(traffic.getRatio)
                .ratePerSecond(traffic.rate)
                .seconds(Turns.LEAD_IN_SECONDS, forSeconds)
                .build();
    }

    @Override
    List<Candidate> programs() {
        List<Candidate> programs = new ArrayList<>(systems);
        programs.add(new Memcached(0)); // only for its version
        return programs;
    }
}
