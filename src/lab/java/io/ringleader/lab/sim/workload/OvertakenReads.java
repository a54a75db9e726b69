package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.Random;

/**
 * Delays all messages to one node while a client writes through another node. After each write, a new client reads at the first
 * node. A delayed answer for an earlier read must not confirm this read.
 */
public final class OvertakenReads {
    private static final String KEY = "overtaken";
    private static final int WRITES = 4;
    private static final int DELAY_MAX_MILLIS = 100;

    private final SimCluster cluster;
    private int busyClients;

    /** All nodes must be up, and the cluster must be at rest. */
    public OvertakenReads(SimCluster cluster) {
        this.cluster = cluster;
    }

    public void run(int delayed, int other, Random random) {
        long delayMillis = 1 + random.nextInt(DELAY_MAX_MILLIS);
        cluster.note("all messages to " + delayed + " are delayed for " + delayMillis + " ms");
        for (int node : cluster.nodes()) {
            cluster.world().clogLink(SimCluster.host(node), SimCluster.host(delayed), delayMillis);
        }
        TextClient writer = cluster.client(other);
        for (int version = 1; version <= WRITES && writer.ask(set(version)).equals("STORED"); version++) {
            requireAtLeast(version, delayed);
        }
        long maxMillis = 4 * cluster.options().commandTimeoutMillis;
        cluster.runUntil(() -> busyClients == 0, maxMillis, "the reads of a delayed node are answered");
        writer.ask("delete " + KEY);
        writer.close();
    }

    private static String set(int version) {
        return TextClient.set(KEY, 0, Integer.toString(version));
    }

    private void requireAtLeast(int version, int node) {
        TextClient reader = cluster.client(node);
        busyClients++;
        reader.send("get " + KEY, answer -> {
            // A miss is not judged, because a refused set or a delayed flush may remove the item.
            if (answer.startsWith("VALUE") && Integer.parseInt(TextClient.valueOf(answer)) < version) {
                throw cluster.failure("A read is stale: version " + version + " was acknowledged, but node " + node
                        + " answers " + TextClient.valueOf(answer));
            }
            reader.close();
            busyClients--;
        });
    }
}
