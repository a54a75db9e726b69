package io.ringleader.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.Members;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gateway sends a hold again while a transaction is prepared. This renews the hold, even if it has expired. */
class RenewedHoldTest {
    /** The first attempt sends its hold through this node. */
    private static final int GATEWAY = 2;

    private OneThreadCluster cluster;
    /** A partition that has another leader than partition 0. */
    private int second;

    @Tag("check")
    @Test
    void aListHasWholeTransactionsAlthoughALeaderWasCutOffBeforeTheHoldExpired() throws Exception {
        cluster = OneThreadCluster.running(1, options -> {
                    options.nodes = 5;
                    options.replicas = 5;
                    options.partitions = 4;
                    options.reluctant = List.of(GATEWAY);
                })
                .withLatency();
        cluster.awaitVoters();
        cluster.runMillis(20_000); // until the nodes have balanced their leaderships
        int cutOff = cluster.leaderOf(0);
        second = IntStream.range(1, 4)
                .filter(each -> cluster.leaderOf(each) != cutOff)
                .findFirst()
                .orElseThrow();
        int coordinator = cluster.otherThan(GATEWAY, cutOff, cluster.leaderOf(second));
        List<String> answers = new ArrayList<>();
        cluster.client(coordinator).ask(setBoth(0));
        cluster.runMillis(1_000);
        long before = entries();
        cluster.client(coordinator).send(setBoth(1), answers::add);
        cluster.runUntil(() -> entries() >= before + 2, 100, "both partitions have the transaction");
        cluster.isolate(coordinator); // the transaction stays prepared, so the gateway must send the hold again
        cluster.world().after(300, () -> cluster.sleep(GATEWAY, 5_000)); // meanwhile the hold of 2 s expires
        cluster.world().after(400, cluster::heal);
        cluster.world().after(1_800, () -> cluster.isolate(cutOff));
        cluster.world().after(3_500, () -> cluster.client(coordinator).send(setBoth(2), answers::add));

        Members members = Members.of(cluster.config(), new Terminal(cluster, 60_000));
        try (KeyList keys = KeyList.fetch(members, new byte[0], new PrintWriter(Writer.nullWriter()))) {
            assertThat(answers).containsExactly("STORED", "STORED");
            assertThat(keys.totals().items()).isEqualTo(6);
        }
    }

    private long entries() {
        return IntStream.of(0, second)
                .mapToLong(
                        each -> cluster.rafts(cluster.leaderOf(each)).get(each).lastIndex())
                .sum();
    }

    /** Returns a transaction that stores a new key in each partition. */
    private String setBoth(int number) {
        return TextClient.transaction(TextClient.set(cluster.keyOf(0, number), 0, "v") + "\r\n"
                + TextClient.set(cluster.keyOf(second, number), 0, "v") + "\r\n");
    }
}
