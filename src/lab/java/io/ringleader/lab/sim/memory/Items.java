package io.ringleader.lab.sim.memory;

import io.ringleader.lab.sim.Settings;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The keys with which a {@link FullMemoryRun} has filled the memory. */
final class Items {
    private final SimCluster cluster;
    private final int valueBytes;
    private final List<String> keys = new ArrayList<>();
    private int lastNumber;
    private int turn;
    private int partitionTurn;

    Items(SimCluster cluster, int valueBytes) {
        this.cluster = cluster;
        this.valueBytes = valueBytes;
    }

    Random random() {
        return cluster.world().random();
    }

    /** Returns a key that no client has used yet. */
    String fresh() {
        return "item" + ++lastNumber;
    }

    void stored(String key) {
        keys.add(key);
    }

    List<String> all() {
        return keys;
    }

    String any() {
        return keys.get(random().nextInt(keys.size()));
    }

    /** Returns all keys in turn. */
    String next() {
        return keys.get(turn++ % keys.size());
    }

    /** Returns all partitions in turn. */
    int nextPartition() {
        return partitionTurn++ % cluster.config().partitions();
    }

    /** Returns different keys. */
    List<String> some(int count) {
        return Settings.some(random(), keys, count);
    }

    /** Returns keys of the next partition, whose values have a few MB together. */
    List<String> ofOnePartition(int megabytes) {
        int partition = nextPartition();
        List<String> there = keys.stream()
                .filter(key -> cluster.partitionOf(key) == partition)
                .toList();
        return there.isEmpty()
                ? List.of(any())
                : Settings.some(random(), there, Math.max(1, megabytes * 1_000_000 / valueBytes));
    }

    /** @param share the size of the value, as a share of the usual size */
    String set(String key, double share) {
        return TextClient.set(key, 0, "v".repeat((int) (share * valueBytes)));
    }
}
