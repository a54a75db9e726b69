package io.ringleader.lab.sim.workload;

import io.ringleader.backup.ItemRestorer;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.store.ItemRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/**
 * Restores a backup into a new cluster in the same way as the restore command. Meanwhile, a node of the new cluster is
 * killed and started again. After an error, the client empties the new cluster and begins again.
 *
 * <p>In the end, the new cluster must have the same items. Their cas ids must be higher than all cas ids of the old
 * cluster.
 */
final class Restore {
    private static final int TRIES = 20;
    private static final int KILLED_WITHIN_MILLIS = 300;
    private static final int DOWN_MILLIS = 500;
    private static final int AGAIN_MILLIS = 200;

    private final List<ItemRecord> items;
    private final long lastCas;
    private final long unixMillis;
    private final SimCluster cluster;
    private final Random random;

    /**
     * @param options the options of the old cluster. The new cluster has the same options, so that it accepts items of
     *     the same size
     * @param lastCas the highest cas id that the old cluster has given
     */
    Restore(long seed, ClusterOptions options, List<ItemRecord> items, long lastCas, long unixMillis) {
        this.items = items;
        this.lastCas = lastCas;
        this.unixMillis = unixMillis;
        // The old cluster may have grown, and then it had more memory than its first nodes.
        cluster = new SimCluster(seed, options.copy(roomy -> roomy.memoryBytes *= options.nodes + options.spares));
        random = cluster.world().random();
    }

    void run() {
        cluster.start().awaitLeaders();
        int victim = cluster.anyNode(random);
        cluster.world().after(random.nextInt(KILLED_WITHIN_MILLIS), () -> {
            cluster.kill(victim);
            cluster.world().after(DOWN_MILLIS, () -> cluster.start(victim));
        });
        int tries = 0;
        for (String answer = attempt(); !answer.equals("MN"); answer = attempt()) {
            tries++;
            if (tries == TRIES) {
                throw cluster.failure("A backup cannot be restored: " + answer, null);
            }
            cluster.runMillis(AGAIN_MILLIS);
        }
        cluster.runMillis(KILLED_WITHIN_MILLIS + DOWN_MILLIS);
        cluster.awaitLeaders();
        cluster.runMillis(cluster.options().lookUpsMillis()); // now each node can reach all others
        cluster.nodes().forEach(this::requireAll);
    }

    /** Returns the first answer that is an error; otherwise the answer to the last command. */
    private String attempt() {
        TextClient client = cluster.client(cluster.anyNode(random));
        String answer = client.ask("flush_all");
        if (answer.equals("OK")) {
            answer = client.ask("backup raise " + lastCas);
        }
        if (answer.equals("OK")) {
            items.forEach(item -> send(client, item));
            answer = client.ask("mn");
        }
        client.close();
        return answer;
    }

    private void send(TextClient client, ItemRecord item) {
        try {
            ItemRestorer.store(item, unixMillis, bytes -> client.sendOnly(text(bytes)));
        } catch (IOException e) {
            throw new AssertionError("A simulated connection fails without an exception.", e);
        }
    }

    private void requireAll(int node) {
        TextClient client = cluster.client(node);
        for (ItemRecord item : items) {
            if (item.expiresAtMillis() != ItemRecord.NEVER) {
                continue; // its expiry depends on the wall clocks of both clusters
            }
            String key = text(item.key());
            String head =
                    "VALUE " + key + " " + Integer.toUnsignedString(item.flags()) + " " + item.value().length + " ";
            String answer = client.ask("gets " + key);
            String cas = answer.startsWith(head) ? answer.substring(head.length(), answer.indexOf("\r\n")) : "0";
            if (Long.parseLong(cas) <= lastCas || !TextClient.valueOf(answer).equals(text(item.value()))) {
                throw cluster.failure(
                        "After a restore, node " + node + " answers " + answer + " instead of " + head
                                + "and a cas id above " + lastCas,
                        null);
            }
        }
        client.close();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
