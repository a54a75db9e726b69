package io.ringleader.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which writes a list of keys includes. */
class ClusterListsTest {
    private static final int KEYS = 40;

    @Test
    void aListHasAllKeysThatWereSetBefore() {
        assertThat(keysListedAfter("set", 1, 20)).isEqualTo(KEYS);
    }

    /** Pipelined adds become a run, which is acknowledged before its partitions know that it is committed. */
    @Tag("check")
    @Test
    void aListHasAllKeysOfAnEarlierRun() {
        for (long delayMillis : new long[] {0, 2, 20, 100}) {
            for (int slow = 1; slow <= 3; slow++) {
                assertThat(keysListedAfter("add", slow, delayMillis)).isEqualTo(KEYS);
            }
        }
    }

    /** Stores keys at node 1 while the disk of one node is slow, and lists them in the same pipeline. */
    private static int keysListedAfter(String verb, int slow, long delayMillis) {
        OneThreadCluster cluster = OneThreadCluster.running(14);
        cluster.diskDelay(slow, delayMillis * 1_000_000);
        RawClient client = new RawClient(cluster, 1, "");
        cluster.runMillis(1_000);
        StringBuilder commands = new StringBuilder();
        for (int i = 0; i < KEYS; i++) {
            commands.append(verb + " key" + i + " 0 0 1\r\n1\r\n");
        }
        client.says(commands + "lru_crawler metadump all\r\n");
        cluster.runUntil(() -> client.text().endsWith("END\r\n"), 10_000, "the list is whole");
        return client.text().split("key=").length - 1;
    }

    @Tag("check")
    @Test
    void aListFailsIfItsNodeLosesAReplicaInTheMiddleOfIt() {
        OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> {
            options.partitions = 1;
            options.spares = 1;
        });
        TextClient writer = cluster.client(1);
        for (int i = 0; i < 3_000; i++) {
            writer.ask(TextClient.set("k".repeat(200) + i, 0, "v"));
        }
        RawClient reader = new RawClient(cluster, 3, "lru_crawler metadump all\r\n");
        cluster.runUntil(() -> !reader.text().isEmpty(), 10_000, "the list begins");
        reader.setReading(false);

        cluster.apply(3, 1, 2, 4);
        cluster.runUntil(() -> cluster.rafts(3).isEmpty(), 20_000, "the replica has moved");
        reader.setReading(true);
        cluster.runMillis(1_000);

        assertThat(reader.text().lines().toList().getLast()).startsWith("SERVER_ERROR");
    }

    @Test
    void aNodeWithoutAMajorityStillListsItsKeys() {
        OneThreadCluster cluster = OneThreadCluster.running(15);
        cluster.client(1).ask(TextClient.set("kept", 0, "v"));
        cluster.runMillis(500);
        cluster.kill(2);
        cluster.kill(3);
        RawClient reader = new RawClient(cluster, 1, "lru_crawler metadump all\r\n");
        cluster.runUntil(() -> reader.text().endsWith("END\r\n"), 2_500, "the list is whole");
        assertThat(reader.text()).contains("key=kept ");
    }
}
