package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A few counters in several partitions, and the commands that lock them or wait for their locks. */
final class HotKeys {
    /** The keys of {@link Rivals} have lower numbers. */
    private static final int FIRST_KEY = 80;

    /** A pipeline of this many writes takes locks. */
    private static final int KEYS = 3;

    private static final int LOCKING_MAX_MILLIS = 200;

    final List<String> keys;
    private final SimCluster cluster;
    private final Random random;

    HotKeys(SimCluster cluster, Random random) {
        this(
                cluster,
                random,
                IntStream.range(0, KEYS)
                        .mapToObj(i -> cluster.keyOf(i % cluster.config().partitions(), FIRST_KEY + i))
                        .toList());
    }

    HotKeys(SimCluster cluster, Random random, List<String> keys) {
        this.cluster = cluster;
        this.random = random;
        this.keys = keys;
    }

    String transaction() {
        return TextClient.transaction(
                keys.stream().map(key -> TextClient.set(key, 0, "1") + "\r\n").collect(Collectors.joining()));
    }

    /** Returns a transaction or a pipeline that locks all keys. */
    List<String> lockingCommands() {
        return random.nextBoolean()
                ? List.of(transaction())
                : keys.stream().map(key -> "incr " + key + " 1").toList();
    }

    String plainCommand(String key) {
        return Draws.pick(random, "get " + key, "get " + key, "incr " + key + " 1", "gat 0 " + key);
    }

    /** Sends the commands through a new client, and stops the world at their first lock. The caller closes the client. */
    TextClient lockAt(int gateway, List<String> commands) {
        TextClient client = cluster.clientHost().unjudgedClient(gateway);
        client.sendOnly(String.join("\r\n", commands) + "\r\n");
        cluster.world().runUntil(this::isAnyLocked, LOCKING_MAX_MILLIS);
        return client;
    }

    boolean isAnyLocked() {
        return cluster.nodes().stream()
                .filter(cluster::isUp)
                .flatMap(node -> cluster.probe(node).store().stores().stream())
                .anyMatch(store -> store.lockedKeys() > 0);
    }
}
