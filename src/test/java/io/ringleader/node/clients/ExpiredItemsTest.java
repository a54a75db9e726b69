package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;

class ExpiredItemsTest {
    private static final int ITEMS = 6_000;

    /** One entry removes only 64 of them. */
    @Test
    void expiredItemsMakeRoomOnAllReplicasWithoutAnyCommand() {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.partitions = 2);
        TextClient client = cluster.client(1);
        StringBuilder sets = new StringBuilder();
        for (int i = 0; i < ITEMS; i++) {
            sets.append("set key").append(i).append(" 0 5 1 noreply\r\n1\r\n");
        }
        client.sendOnly(sets.toString());
        assertThat(client.value("key" + (ITEMS - 1))).isEqualTo("1");
        assertThat(cluster.probe(1).storedBytes()).isGreaterThan(ITEMS * 90);
        cluster.runMillis(8_000);
        assertThat(cluster.nodes())
                .allSatisfy(id -> assertThat(cluster.probe(id).storedBytes()).isZero());
    }
}
