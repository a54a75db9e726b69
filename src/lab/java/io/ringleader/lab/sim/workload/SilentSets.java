package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.Random;

/**
 * A client that overwrites a value with {@code noreply} while the memory may be full, and then reads the key. The new
 * value may be refused, but the old value must be gone.
 *
 * <p>In most short runs, the other clients do not fill the memory. So this client fills a small memory for a few seconds.
 */
final class SilentSets extends PausingClients<SimCluster> {
    private static final int KEYS = 8;
    private static final int VALUE_MAX_BYTES = 32 << 10;
    private static final long SMALL_MEMORY_BYTES = 256 << 10;
    private static final int FILLERS_PER_ROUND = 4;
    private static final int FILLER_SECONDS = 8;

    private final Coverage coverage;
    private int rounds;
    private long fillersLeft;

    SilentSets(SimCluster cluster, Random random, Coverage coverage) {
        super(cluster, random, 1);
        this.coverage = coverage;
        ClusterOptions options = cluster.options();
        fillersLeft = options.memoryBytes <= SMALL_MEMORY_BYTES ? 2 * options.memoryBytes / options.itemMaxBytes : 0;
    }

    @Override
    void begin(int client) {
        String key = "silent" + random.nextInt(KEYS);
        String old = "old" + ++rounds;
        TextClient connection = connected(client);
        pauseMaxMillis = fillersLeft > 0 ? 50 : 300;
        for (int i = 0; i < FILLERS_PER_ROUND && fillersLeft > 0; i++) {
            String value = "f".repeat((int) cluster.options().itemMaxBytes);
            connection.send(TextClient.set("silentFiller" + fillersLeft--, FILLER_SECONDS, value), answer -> {});
        }
        connection.send(TextClient.set(key, 0, old), answer -> {
            if (answer.equals("STORED") && !connection.isClosed()) {
                overwrite(client, key, old);
            } else {
                rest(client);
            }
        });
    }

    private void overwrite(int client, String key, String old) {
        int bytes = 1 + random.nextInt((int) Math.min(cluster.options().itemMaxBytes, VALUE_MAX_BYTES));
        String set = TextClient.noreply(TextClient.set(key, 0, "x".repeat(bytes)));
        clients[client].sendOnly(set + "\r\n");
        clients[client].send("get " + key, answer -> {
            if (answer.endsWith("\r\n" + old + "\r\nEND")) {
                throw cluster.failure("The old value of " + key + " is read after a set with noreply: " + old);
            } else if (answer.equals("END")) {
                coverage.saw(Sight.OLD_VALUE_REMOVED);
            }
            rest(client);
        });
    }
}
