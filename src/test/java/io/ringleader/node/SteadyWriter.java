package io.ringleader.node;

import io.ringleader.lab.sim.TextClient;

/** A client of one node that sets a key of one partition again and again, and measures how long it is not served. */
public final class SteadyWriter {
    private static final long AFTER_ERROR_MILLIS = 100;

    private final OneThreadCluster cluster;
    private final int node;
    private final int partition;
    private final long pauseMillis;
    private TextClient client;
    private long storedAtMillis;
    private long longestWaitMillis;
    private String lastError = "none";

    public SteadyWriter(OneThreadCluster cluster, int node, int partition, long pauseMillis) {
        this.cluster = cluster;
        this.node = node;
        this.partition = partition;
        this.pauseMillis = pauseMillis;
        storedAtMillis = cluster.nowMillis();
        set();
    }

    private void set() {
        if (client == null || client.isClosed()) {
            client = cluster.client(node);
        }
        client.send(TextClient.set(cluster.keyOf(partition, node), 0, "v"), answer -> {
            boolean stored = answer.equals("STORED");
            if (stored) {
                longestWaitMillis = longestWaitMillis();
                storedAtMillis = cluster.nowMillis();
            } else {
                lastError = answer;
            }
            cluster.world().after(stored ? pauseMillis : AFTER_ERROR_MILLIS, this::set);
        });
    }

    /** Returns the longest time without an answer {@code STORED}, including the time since the last such answer. */
    public long longestWaitMillis() {
        return Math.max(longestWaitMillis, cluster.nowMillis() - storedAtMillis);
    }

    /** Forgets the waits so far. */
    public void reset() {
        longestWaitMillis = 0;
        storedAtMillis = cluster.nowMillis();
    }

    @Override
    public String toString() {
        return "the client of node " + node + " for partition " + partition + " (last error: " + lastError + ")";
    }
}
