package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.Random;

/**
 * Delays the notice of a change on its way from the leader to a gateway. Meanwhile the partition gets another leader, the key
 * changes again, and a second client of the gateway waits for a further change. The late notice must not wake this client.
 */
public final class OvertakenNotices {
    public static final String REACHED =
            Coverage.MARK + "the notice of an older read arrives after the result of a newer read";

    private static final String KEY = "noticed";
    private static final long WAIT_MILLIS = 1_000;
    private static final long READ_MILLIS = 50;

    private final SimCluster cluster;
    private final Random random;

    /** All nodes must be up, and the cluster must be at rest. */
    public OvertakenNotices(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Does nothing unless the partition has three replicas: for the leader, its heir and the gateway. */
    public void run() {
        int partition = cluster.partitionOf(KEY);
        int leader = cluster.awaitLeaders().leaderOf(partition);
        List<Integer> followers = cluster.ring().ring().replicas(partition).stream()
                .filter(node -> node != leader)
                .toList();
        if (followers.size() >= 2) {
            List<Integer> chosen = Draws.some(random, followers, 2);
            overtake(partition, leader, chosen.get(0), chosen.get(1));
        }
    }

    private void overtake(int partition, int leader, int heir, int gateway) {
        TextClient writer = cluster.client(heir);
        TextClient first = cluster.client(gateway);
        TextClient second = cluster.client(gateway);
        first.send(waitFor(change(writer)), answer -> {});
        cluster.runMillis(READ_MILLIS);
        cluster.world().clogLink(SimCluster.host(leader), SimCluster.host(gateway), random.nextInt(100, 300));
        change(writer);
        cluster.probe(leader).transferLeadership(partition, heir);
        cluster.world().runUntil(() -> cluster.leaderOf(partition) == heir, READ_MILLIS);
        String cas = change(writer);
        if (second.ask(waitFor(cas)).equals("STORED") && !cas.equals("0") && cas.equals(casId(writer))) {
            throw cluster.failure("A waiter wakes without a change: the cas id is still " + cas);
        }
        writer.ask("delete " + KEY);
        List.of(writer, first, second).forEach(TextClient::close);
    }

    private static String waitFor(String cas) {
        return TextClient.transaction("wait " + WAIT_MILLIS + "\r\nchanged " + KEY + " " + cas);
    }

    /** Returns the new cas id. */
    private static String change(TextClient writer) {
        writer.ask(TextClient.set(KEY, 0, "1"));
        return casId(writer);
    }

    /** Returns 0 after a miss or an error. */
    private static String casId(TextClient client) {
        List<TextClient.Item> items = TextClient.items(client.ask("gets " + KEY));
        return items.isEmpty() ? "0" : items.getFirst().casId();
    }
}
