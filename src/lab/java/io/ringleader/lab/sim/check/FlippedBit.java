package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.store.CaptureItems;
import io.ringleader.store.item.Item;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/** Flips a bit in the memory of one replica of a cluster at rest. The other replicas must notice it, and replace it. */
public final class FlippedBit {

    private static final long LOOK_MILLIS = 1_000;
    private static final long BOUND_MILLIS = 60_000;

    private FlippedBit() {}

    /**
     * Returns false if the partition has too few replicas for a majority against one of them, or if a delayed
     * {@code flush_all} removes the damaged item first.
     */
    public static boolean requireRepair(SimCluster cluster, Random random) {
        int partition = random.nextInt(cluster.config().partitions());
        List<Integer> replicas = cluster.ring().ring().replicas(partition);
        int node = replicas.get(random.nextInt(replicas.size()));
        String key = cluster.keyOf(partition, 1);
        // A replica that is not connected yet could get the flipped bit with a snapshot (docs/rare-procedures.md).
        cluster.runMillis(cluster.options().lookUpsMillis());
        long beforeIndex = cluster.rafts(cluster.awaitLeaders().leaderOf(partition))
                .get(partition)
                .commitIndex();
        if (replicas.size() < 3
                || !ask(cluster, node, TextClient.set(key, 0, "x")).equals("STORED")) {
            return false;
        }
        cluster.awaitEqualReplicas();
        if (!replicas.stream().allMatch(cluster::isUp)) {
            return false; // a node has found earlier damage only now
        }
        cluster.note("a bit of " + key + " flips at node " + node);
        long server = cluster.rafts(node).get(partition).id();
        cluster.probe(node).store().captureAfter(partition - 1, true, flip(key), () -> {});
        long endMillis = cluster.nowMillis() + BOUND_MILLIS + cluster.options().slowWorkMillis();
        while (cluster.rafts(node).get(partition) == null
                || cluster.rafts(node).get(partition).id() == server) {
            if (cluster.nowMillis() > endMillis) {
                StoreHost.State state =
                        cluster.probe(node).store().facts().states().get(partition);
                if (state != null && state.flushIndex() > beforeIndex) {
                    return false;
                }
                throw cluster.failure(
                        FailureKind.LIVENESS, "A replica with a flipped bit stays: partition " + partition);
            }
            cluster.probe(cluster.awaitLeaders().leaderOf(partition)).compareReplicas();
            cluster.runMillis(LOOK_MILLIS);
        }
        cluster.awaitLeaders().awaitPlacement();
        cluster.awaitEqualReplicas();
        return true;
    }

    private static StoreHost.CaptureTaker flip(String key) {
        return (partition, capture) -> {
            CaptureItems items = new CaptureItems(capture, 0);
            for (Item item = items.next(); item != null; item = items.next()) {
                if (key.equals(
                        new String(item.data(), item.keyOffset(), item.keyLength(), StandardCharsets.ISO_8859_1))) {
                    item.data()[item.valueOffset()] ^= 1;
                }
            }
            capture.release();
        };
    }

    private static String ask(SimCluster cluster, int node, String command) {
        TextClient client = cluster.client(node);
        String answer = client.ask(command);
        client.close();
        return answer;
    }
}
