package io.ringleader.lab.compare;

import io.ringleader.cli.common.LogSettings;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.UnaryOperator;

/**
 * Measures in simulated time what a command and an idle node cost as the cluster grows. There are three zones, links
 * of 0.5 ms, syncs of 1 ms and default limits. Processors take no time. The figures leave out the clients' own links.
 */
final class SimulatedScale {
    static final Row ROW = new Row("simulated clusters of 3 to 81 nodes", "ms", false);

    private static final List<Integer> NODES = List.of(3, 9, 27, 81);
    private static final int PARTITIONS_PER_NODE = 4;
    private static final int CLIENTS_PER_NODE = 30;
    private static final int PAUSE_MAX_MICROS = 2_000;
    private static final long LINK_NANOS = 500_000;
    private static final long LOAD_MILLIS = 20;
    private static final long IDLE_SECONDS = 1;

    private final Random random = new Random(1);
    private final SimCluster cluster;
    private final VirtualWorld world;
    private final List<Double> millis = new ArrayList<>();
    private int busyClients;

    SimulatedScale(int nodes) {
        ClusterOptions options = new ClusterOptions();
        options.nodes = nodes;
        options.partitions = PARTITIONS_PER_NODE * nodes;
        options.zones = 3;
        options.diskDelayNanos = 10_000;
        options.storeDelayNanos = 10_000;
        options.electionTimeoutMillis = 500;
        options.useDefaults(2L << 30);
        cluster = new SimCluster(1, options).start().awaitLeaders();
        world = cluster.world();
        cluster.runMillis(3_000);
        world.latency(LINK_NANOS * 96 / 100, LINK_NANOS * 104 / 100);
        cluster.nodes().forEach(id -> cluster.syncDelay(id, 1));
    }

    static void printTable() {
        System.setProperty(LogSettings.LEVEL, "error");
        Rounds.say("| nodes | set: median, p99 in ms | messages | get: median, p99 in ms | messages"
                + " | idle node: messages per second | KB per second |\n" + "| ---: ".repeat(7) + "|");
        NODES.forEach(nodes -> Rounds.say(new SimulatedScale(nodes).line()));
    }

    String line() {
        int nodes = cluster.nodes().size();
        long bytes = world.bytesArrived();
        long messages = world.socketWrites();
        cluster.runMillis(1000 * IDLE_SECONDS);
        double idleKB = (world.bytesArrived() - bytes) / 1e3 / IDLE_SECONDS / nodes;
        long idleMessages = (world.socketWrites() - messages) / IDLE_SECONDS / nodes;
        String sets = measure(key -> TextClient.set(key, 600, "v".repeat(Load.VALUE_BYTES)));
        String gets = measure(key -> "get " + key);
        return String.format(Locale.ROOT, "| %d | %s | %s | %,d | %.0f |", nodes, sets, gets, idleMessages, idleKB);
    }

    private String measure(UnaryOperator<String> command) {
        List<TextClient> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS_PER_NODE; i++) {
            cluster.nodes().forEach(id -> clients.add(cluster.client(id)));
        }
        cluster.runMillis(5);
        millis.clear();
        busyClients = clients.size();
        long messages = world.socketWrites();
        clients.forEach(client -> send(client, command, cluster.nowMillis() + LOAD_MILLIS));
        cluster.runUntil(() -> busyClients == 0, 60_000, "all answers");
        millis.sort(null);
        int count = millis.size();
        double betweenNodes = (double) (world.socketWrites() - messages) / count - 2; // without request and reply
        return String.format(
                Locale.ROOT, "%.1f, %.1f | %.1f", millis.get(count / 2), millis.get(count * 99 / 100), betweenNodes);
    }

    private void send(TextClient client, UnaryOperator<String> command, long endMillis) {
        if (cluster.nowMillis() >= endMillis) {
            busyClients--;
            client.close();
            return;
        }
        world.afterMicros(random.nextInt(PAUSE_MAX_MICROS), () -> {
            long beganNanos = world.elapsedNanos();
            client.send(command.apply("k" + random.nextLong(Load.KEYS)), answer -> {
                if (answer.contains("ERROR") || answer.equals(TextClient.LOST)) {
                    throw new IllegalStateException("A command has failed in a cluster without faults: " + answer);
                }
                millis.add((world.elapsedNanos() - beganNanos - 2 * LINK_NANOS) / 1e6);
                send(client, command, endMillis);
            });
        });
    }
}
