package io.ringleader.lab.sim.lasting;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A client that sends one command after the other, always for the same few keys. If its node ends, the client connects
 * to another node.
 */
final class SteadyClient {
    private static final int KEYS_PER_PARTITION = 6;
    private static final int PAUSE_MILLIS = 200;

    private final SimCluster cluster;
    private final Random random;
    /** The partitions of the client's keys. */
    final Set<Integer> partitions;

    private final List<Integer> nodes;
    private final List<String> keys = new ArrayList<>();
    private final Function<Random, Act> acts;
    private final BiConsumer<SteadyClient, String> onError;
    /** Returns commands without answers, which the client sends before its next command. */
    private Supplier<String> prelude = () -> "";

    private TextClient connection;
    private int node;
    private boolean stopped;
    private String waitsFor = "";
    private long acknowledged;

    /**
     * @param number clients with different numbers use different keys
     * @param keyBytes the length of the keys, without a few characters at their end
     * @param nodes the client connects to one of these nodes if any of them is up
     * @param acts chooses the next kind of command
     * @param onError learns each command that failed, with its answer
     */
    SteadyClient(
            SimCluster cluster,
            Random random,
            int number,
            int keyBytes,
            Set<Integer> partitions,
            List<Integer> nodes,
            Function<Random, Act> acts,
            BiConsumer<SteadyClient, String> onError) {
        this.cluster = cluster;
        this.random = random;
        this.partitions = partitions;
        this.nodes = nodes;
        this.acts = acts;
        this.onError = onError;
        String prefix = "k".repeat(keyBytes) + number + "-";
        for (int partition : partitions) {
            IntStream.iterate(0, i -> i + 1)
                    .mapToObj(i -> prefix + i)
                    .filter(key -> cluster.partitionOf(key) == partition)
                    .limit(KEYS_PER_PARTITION)
                    .forEach(keys::add);
        }
        connect();
    }

    /** The node to which the client is connected. */
    int node() {
        return node;
    }

    long acknowledged() {
        return acknowledged;
    }

    /** From now on, this client also stores and deletes keys, see {@link Churn}. */
    void churn() {
        int first = partitions.iterator().next();
        prelude = new Churn(i -> cluster.keyOf(first, i))::next;
    }

    void stop() {
        stopped = true;
    }

    /** Returns the command without an answer; empty if the client waits for nothing. */
    String waitsFor() {
        return waitsFor;
    }

    private void connect() {
        List<Integer> up = cluster.nodes().stream().filter(cluster::isUp).toList();
        List<Integer> preferred = up.stream().filter(nodes::contains).toList();
        up = preferred.isEmpty() ? up : preferred;
        if (!up.isEmpty()) {
            node = up.get(random.nextInt(up.size()));
            connection = cluster.client(node);
        }
    }

    void next() {
        if (stopped) {
            return;
        }
        if (connection == null || connection.isClosed()) {
            connect();
        }
        if (connection == null || connection.isClosed()) {
            later();
            return;
        }
        String command =
                prelude.get() + acts.apply(random).command(random, () -> keys.get(random.nextInt(keys.size())));
        long askedMillis = cluster.nowMillis();
        waitsFor = command;
        connection.send(command, answer -> {
            waitsFor = "";
            if (answer.contains("SERVER_ERROR") || answer.equals(TextClient.LOST)) {
                onError.accept(
                        this,
                        command.lines().findFirst().orElseThrow().replaceAll("k{9,}", "k...") + " was answered "
                                + answer + " after " + (cluster.nowMillis() - askedMillis) + " ms");
            } else {
                acknowledged++;
            }
            later();
        });
    }

    private void later() {
        cluster.world().after(1 + random.nextInt(PAUSE_MILLIS), this::next);
    }
}
