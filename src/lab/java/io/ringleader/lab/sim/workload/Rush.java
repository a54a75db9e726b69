package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Many clients that send a large command to one node at the same moment. The node may refuse commands. But its rate of
 * successes must be at least half of the rate of a single client, which is measured first.
 */
public final class Rush {
    private static final int KEYS = 4;
    private static final long TRAFFIC_BYTES = 24 << 20;
    /** A router pauses for up to this time if a leader is busy. */
    private static final long PAUSE_MILLIS = 100;

    private final SimCluster cluster;
    private final Random random;
    private final int node;
    private final int valueBytes;

    private int underWay;
    private int successes;
    private int versions;

    public Rush(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        node = cluster.anyServer(random);
        valueBytes = (int) cluster.options().itemMaxBytes / pick(random, 1, 1, 2, 8);
    }

    /** No other client may be active. */
    public void run() {
        int count = (int) Math.min(pick(random, 60, 250), TRAFFIC_BYTES / valueBytes);
        requireFloor(count, "set", key -> TextClient.set(key, 0, LargeValues.of(key, ++versions, valueBytes)));
        String read = pick(random, "get ", "gat 0 ");
        requireFloor(count, read.strip(), key -> read + key);
        send(KEYS, 0, key -> "delete " + key);
    }

    private void requireFloor(int count, String name, UnaryOperator<String> command) {
        long aloneMillis = IntStream.range(0, KEYS)
                .mapToLong(key -> 1 + send(1, key, command))
                .max()
                .orElseThrow();
        long millis = send(count, 0, command);
        String what = count + " clients of node " + node + " have " + successes + " successes in " + millis
                + " ms, but a single client needs " + aloneMillis + " ms for " + name;
        if (successes == 0) {
            throw cluster.failure(FailureKind.LIVENESS, "Overload stops all work: " + what);
        } else if (millis > 2 * aloneMillis * successes + PAUSE_MILLIS) {
            cluster.reportTiming("Overload lowers the throughput", what);
        }
    }

    /** Sends one command on each of so many connections, and returns the time until the last answer. */
    private long send(int count, int firstKey, UnaryOperator<String> command) {
        long sentMillis = cluster.nowMillis();
        underWay = count;
        successes = 0;
        for (int i = 0; i < count; i++) {
            TextClient client = cluster.client(node);
            String text = command.apply("rush" + (firstKey + i) % KEYS);
            client.send(text, answer -> {
                LargeValues.checkAnswer(cluster, text, answer);
                underWay--;
                // A replica finds out that there is no memory only when it executes a committed write.
                successes +=
                        answer.equals("STORED") || answer.endsWith("END") || answer.contains("out of memory") ? 1 : 0;
                client.close();
            });
        }
        cluster.runUntil(() -> underWay == 0, 3 * cluster.options().commandTimeoutMillis, "a rush is answered");
        return cluster.nowMillis() - sentMillis;
    }
}
