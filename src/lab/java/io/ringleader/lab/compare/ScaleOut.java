package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures what a command costs in larger clusters. Each node has as many clients and as many items as in a cluster of
 * three. The three nodes get each load in turn with each larger cluster, because the speed of a
 * machine changes.
 */
final class ScaleOut {
    private static final int CONNECTIONS_PER_NODE = 48;
    private static final int PIPELINE = 16;
    /** A turn takes this part of the time of other measurements. */
    private static final double TURN_SHARE = 0.2;

    private record Commands(String name, double getRatio, int pipeline) {
        Row row(Quantity quantity) {
            return new Row("scale-out, " + name + ", " + quantity.title, quantity.unit, false);
        }

        List<Row> rows() {
            return Stream.of(Quantity.values())
                    .filter(quantity -> quantity != Quantity.SYNCS || getRatio < 1)
                    .map(this::row)
                    .toList();
        }
    }

    /** What one command has cost all nodes together. */
    private record Cost(double micros, double messages, double syncs) {}

    private enum Quantity {
        TIME("processor time", "us"),
        FACTOR("processor time beside 3 nodes", "times"),
        MESSAGES("messages", "per 100"),
        SYNCS("syncs", "per 100");

        private final String title;
        private final String unit;

        Quantity(String title, String unit) {
            this.title = title;
            this.unit = unit;
        }

        double of(Cost cost, double referenceMicros) {
            return switch (this) {
                case TIME -> cost.micros;
                case FACTOR -> cost.micros / referenceMicros;
                case MESSAGES -> 100 * cost.messages;
                case SYNCS -> 100 * cost.syncs;
            };
        }
    }

    private static final List<Commands> LOADS = List.of(
            new Commands("set", 0, 1),
            new Commands("get", 1, 1),
            new Commands("set in pipelines", 0, PIPELINE),
            new Commands("get in pipelines", 1, PIPELINE));

    static final List<Row> ROWS =
            LOADS.stream().flatMap(load -> load.rows().stream()).toList();

    private final Rounds results;
    private final List<Row> rows;
    private final int rounds;
    private final double turnSeconds;
    private final Turns turns;
    /** The reference is measured beside each larger cluster, so its rounds are numbered through. */
    private int roundsBefore;

    ScaleOut(Rounds results, List<Row> rows, int rounds, double seconds, Turns turns) {
        this.results = results;
        this.rows = rows;
        this.rounds = rounds;
        turnSeconds = seconds * TURN_SHARE;
        this.turns = turns;
    }

    /** Adds the figures of these clusters to the results. Builds of the same shape take turns. */
    void run(List<ScaledCluster> clusters) throws InterruptedException {
        List<ScaledCluster> references =
                clusters.stream().filter(ScaledCluster::isReference).toList();
        List<String> shapes = clusters.stream()
                .filter(cluster -> !cluster.isReference())
                .map(Candidate::shape)
                .distinct()
                .toList();
        try {
            start(references);
            if (shapes.isEmpty()) {
                measure(references);
            }
            for (String shape : shapes) {
                List<ScaledCluster> larger = clusters.stream()
                        .filter(cluster -> cluster.shape().equals(shape))
                        .toList();
                start(larger);
                measure(Stream.concat(references.stream(), larger.stream()).toList());
                turns.stop(larger);
            }
        } catch (BenchException | IOException e) {
            results.problem("Scale-out: " + e.getMessage());
        } finally {
            turns.stop(clusters);
        }
    }

    private void start(List<ScaledCluster> clusters) throws BenchException, IOException, InterruptedException {
        for (ScaledCluster cluster : clusters) {
            turns.start(cluster);
            for (int first = 0; first < cluster.servers.size(); first += cluster.nodesPerCluster) {
                List<InetSocketAddress> own = cluster.servers.subList(first, first + cluster.nodesPerCluster);
                // few connections, because nodes whose code is not compiled yet would refuse some of the writes
                run(
                        options(cluster, own, LOADS.get(0))
                                .connections(2 * own.size(), 1)
                                .preload(true),
                        Turns.LEAD_IN_SECONDS);
            }
            turns.warmUp(cluster, LOADS, load -> run(options(cluster, cluster.servers, load), 1));
        }
    }

    private static void run(BenchOptions.Builder options, double seconds) throws BenchException, InterruptedException {
        new LoadGenerator(options.seconds(0, seconds).build(), new LoadGenerator.Observer() {}).run();
    }

    private static BenchOptions.Builder options(ScaledCluster cluster, List<InetSocketAddress> servers, Commands load) {
        return new BenchOptions.Builder(cluster.protocol, servers)
                .connections(CONNECTIONS_PER_NODE * servers.size(), load.pipeline)
                .keys((long) Load.KEYS * cluster.nodesPerCluster / ScaledCluster.REPLICAS)
                .valueBytes(Load.VALUE_BYTES, Load.VALUE_BYTES)
                .getRatio(load.getRatio);
    }

    private void measure(List<ScaledCluster> together) throws BenchException, IOException, InterruptedException {
        for (int round = roundsBefore + 1; round <= roundsBefore + rounds; round++) {
            for (Commands load : LOADS) {
                if (!Collections.disjoint(load.rows(), rows)) {
                    measure(together, load, round);
                }
            }
        }
        roundsBefore += rounds;
    }

    private void measure(List<ScaledCluster> together, Commands load, int round)
            throws BenchException, IOException, InterruptedException {
        Map<ScaledCluster, Cost> costs = new HashMap<>();
        for (ScaledCluster cluster : Turns.order(together, round)) {
            costs.put(cluster, turns.measure(cluster, () -> cost(cluster, load)));
            Rounds.say(cluster.name + ", " + load.name + ": " + costs.get(cluster));
        }
        double referenceMicros = together.get(0).isReference() ? costs.get(together.get(0)).micros : Double.NaN;
        for (Quantity quantity : Quantity.values()) {
            for (ScaledCluster cluster : together) {
                double figure = quantity.of(costs.get(cluster), referenceMicros);
                if (rows.contains(load.row(quantity)) && !Double.isNaN(figure)) {
                    results.figures.add(load.row(quantity), cluster.name, round, figure);
                }
            }
        }
    }

    private Cost cost(ScaledCluster cluster, Commands load) throws BenchException, IOException, InterruptedException {
        ThreadTimes times = new ThreadTimes(cluster.pids());
        BenchOptions options = options(cluster, cluster.servers, load)
                .seconds(Turns.LEAD_IN_SECONDS, turnSeconds)
                .build();
        // Busy nodes answer "stats" late, so read the counters before and after the load, including its lead-in.
        String stat = load.getRatio == 1 ? "cmd_get" : "cmd_set";
        double commandsBefore = cluster.sum(stat);
        double messagesBefore = cluster.sum("peer_writes");
        double syncsBefore = cluster.sum("log_syncs");
        BenchResult result = new LoadGenerator(options, times).run();
        if (result.errors() > 0) {
            results.problem(
                    cluster.name + ", " + load.name + ": " + result.errors() + " errors, such as " + result.texts());
        }
        double messages = cluster.sum("peer_writes") - messagesBefore;
        double syncs = cluster.sum("log_syncs") - syncsBefore;
        double commands = cluster.sum(stat) - commandsBefore;
        return new Cost(times.micros() / (result.perSecond() * turnSeconds), messages / commands, syncs / commands);
    }
}
