package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.Coordination;
import io.ringleader.lab.bench.EtcdCoordination;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures watchers of a key and waiters for a lock in three {@link Zones}, beside etcd. The clients use the proxy or the
 * member of etcd in their own zone. These rows have a table of their own.
 */
final class Waits {
    private static final String PREFIX = "waiting: ";
    private static final Row KNOWN = new Row(PREFIX + "from a set until 20 watchers know, median", "ms", false);
    private static final Row VALUE = new Row(PREFIX + "from a set until they have the value, median", "ms", false);
    private static final Row HANDOVERS = new Row(PREFIX + "handovers of a lock among 12 clients", "per second", true);
    private static final Row FENCED = new Row(PREFIX + "handovers with once and fencing", "per second", true);

    static final List<Row> ROWS = List.of(KNOWN, VALUE, HANDOVERS, FENCED);

    private static final long PAUSE_NANOS = 20_000_000;

    /** The warm-up begins with several locks and without pauses, because Java compiles only code that runs often. */
    private static final int HEAVY_LOCKS = 8;

    private enum Traffic {
        WATCHERS,
        LOCK,
        FENCED_LOCK;

        List<Row> rows() {
            return switch (this) {
                case WATCHERS -> List.of(KNOWN, VALUE);
                case LOCK -> List.of(HANDOVERS);
                case FENCED_LOCK -> List.of(FENCED);
            };
        }
    }

    private record Warming(Traffic traffic, boolean isHeavy) {}

    private final Figures figures = new Figures();
    private final List<Candidate> systems = new ArrayList<>(List.of(
            ProxiedCluster.withProxyInEachZone(),
            ProxiedCluster.withProxyInEachZone().withOnePartition(),
            new Etcd()));
    private final List<Row> rows;
    private final double seconds;
    private final Turns turns;

    /** @param selected the rows that the user wants, of which this class measures its own */
    Waits(List<Row> selected, double seconds, Turns turns) {
        this.seconds = seconds;
        this.turns = turns;
        rows = ROWS.stream().filter(selected::contains).toList();
    }

    /** Measures the rows, prints their table, and writes it to a file. Returns whether all systems were installed. */
    boolean run(int rounds) throws IOException, InterruptedException {
        Delays.requireStrace("waiting");
        boolean isAnyMissing = systems.removeIf(system -> !system.isInstalled());
        List<Traffic> loads = new ArrayList<>(List.of(Traffic.values()));
        loads.removeIf(traffic -> Collections.disjoint(traffic.rows(), rows));
        try {
            for (Candidate system : systems) {
                start(system, loads);
            }
            for (int round = 1; round <= rounds; round++) {
                for (Traffic traffic : loads) {
                    for (Candidate system : Turns.order(systems, round)) {
                        measure(system, traffic, round);
                    }
                }
            }
        } catch (BenchException e) {
            throw new IOException("The rows of waiting could not be measured: " + e.getMessage(), e);
        } finally {
            turns.stop(systems);
        }
        turns.report("waiting.md", table());
        return !isAnyMissing;
    }

    private void start(Candidate system, List<Traffic> loads) throws IOException, InterruptedException, BenchException {
        system.delay(Zones.LINK_NANOS, Zones.SYNC_NANOS);
        turns.start(system);
        if (system instanceof ZonedCluster cluster) {
            cluster.awaitNewestVersion(); // until then, leaders send no notices
        }
        turns.warmUp(
                system,
                loads.stream().map(traffic -> new Warming(traffic, true)).toList(),
                loads.stream().map(traffic -> new Warming(traffic, false)).toList(),
                load -> {
                    Coordination.Connector connector = connector(system, load.traffic);
                    if (load.traffic == Traffic.WATCHERS) {
                        WatchLoad.run(connector, load.isHeavy ? 0 : PAUSE_NANOS, 1);
                    } else {
                        new HandoverLoad(connector, load.isHeavy ? HEAVY_LOCKS : 1).run(1);
                    }
                });
    }

    private void measure(Candidate system, Traffic traffic, int round)
            throws IOException, InterruptedException, BenchException {
        Coordination.Connector connector = connector(system, traffic);
        if (traffic == Traffic.WATCHERS) {
            WatchLoad.Result result = turns.measure(system, () -> WatchLoad.run(connector, PAUSE_NANOS, seconds));
            add(KNOWN, system, round, result.knownMillis());
            add(VALUE, system, round, result.valueMillis());
        } else {
            HandoverLoad.Result result = turns.measure(system, () -> new HandoverLoad(connector, 1).run(seconds));
            add(traffic.rows().get(0), system, round, result.perSecond());
            Rounds.say(system.name + ": the handovers to each client: " + result.handovers());
        }
    }

    private void add(Row row, Candidate system, int round, double figure) {
        Rounds.say(system.name + ": " + row.title() + ": " + Figures.number(figure) + " " + row.unit());
        figures.add(row, system.name, round, figure);
    }

    private static Coordination.Connector connector(Candidate system, Traffic traffic) {
        return client -> {
            InetSocketAddress server = system.servers.get(client % system.servers.size());
            return system instanceof Etcd
                    ? new EtcdCoordination(server, ZonedCluster.PATIENCE)
                    : new RingleaderCoordination(server, ZonedCluster.PATIENCE, traffic == Traffic.FENCED_LOCK);
        };
    }

    private String table() {
        return Table.ofFirstBesideOthers(
                rows, row -> row.title().substring(PREFIX.length()) + ", " + row.unit(), figures, systems);
    }

    /** Returns the table of the manual, and the lines below it. */
    String summary(String command) throws IOException {
        return table() + Summary.origin(systems, command) + turns.remarks();
    }
}
