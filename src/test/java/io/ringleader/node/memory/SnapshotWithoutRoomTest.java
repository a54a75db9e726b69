package io.ringleader.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.mark.Marks;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node 3 has missed so many writes of partition 0 that it needs a snapshot, which does not fit beside its old items. */
@Tag("check")
class SnapshotWithoutRoomTest {
    private static final int KEYS = 20;

    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.partitions = 2);

    private int stallMillis = 2_000;
    private boolean hasDropped;
    private long server;

    private void fill(String letter) {
        TextClient client = cluster.client(1);
        for (int key = 0; key < KEYS; key++) {
            assertThat(client.ask(TextClient.set(cluster.keyOf(0, key), 0, letter.repeat(16_000))))
                    .isEqualTo("STORED");
        }
    }

    /** Runs until node 3 has dropped its items. Its snapshot loop then stalls before it loads the file. */
    private void dropItems() {
        fill("a");
        cluster.set(1, cluster.keyOf(1, 0), "other");
        cluster.awaitEqualReplicas();
        server = cluster.rafts(3).get(0).id();
        cluster.kill(3);
        cluster.awaitLeaders();
        "bcde".chars().forEach(letter -> fill(Character.toString(letter)));
        cluster.start(3);
        Marks.Simulator watch = new Marks.Simulator() {
            @Override
            public void reached(String place) {
                if (place.equals("a replica drops its items to load a snapshot")) {
                    hasDropped = true;
                    cluster.stallLoop(3, "snapshot", stallMillis);
                }
            }

            @Override
            public int size(String name, int least, int usual) {
                return name.equals("bytes of a snapshot that are loaded beside old items") ? 100_000 : usual;
            }
        };
        Marks.simulate(watch, () -> cluster.runUntil(() -> hasDropped, 20_000, "node 3 drops its items"));
        cluster.runMillis(10);
        assertThat(cluster.probe(3).store().usedBytes(0)).isZero();
    }

    private void requireSameReplicaWithAllItems() {
        cluster.awaitLeaders().awaitEqualReplicas();
        assertThat(cluster.rafts(3).get(0).id()).isEqualTo(server);
        assertThat(cluster.probe(3).store().usedBytes(0)).isGreaterThan(KEYS * 16_000L);
    }

    @Test
    void theNodeAnswersWhileItLoads() {
        dropItems();
        assertThat(cluster.facts(3).replicas()).hasSize(2);
        assertThat(cluster.client(3).value(cluster.keyOf(1, 0))).isEqualTo("other");
        assertThat(cluster.client(3).value(cluster.keyOf(0, 0))).startsWith("e");
        assertThat(cluster.isStalled(3, "snapshot")).isTrue();
        requireSameReplicaWithAllItems();
    }

    @Test
    void aListOfKeysWaitsForALongLoad() {
        stallMillis = 62_000;
        dropItems();
        RawClient client = new RawClient(cluster, 3, "lru_crawler metadump all\r\n");
        cluster.runUntil(() -> client.text().endsWith("END\r\n"), 70_000, "the list ends");
        assertThat(client.text().lines())
                .filteredOn(line -> line.startsWith("key="))
                .hasSize(KEYS + 1);
    }

    @Test
    void aCrashBeforeTheLoadLosesNothing() {
        dropItems();
        cluster.crash(3);
        cluster.start(3);
        requireSameReplicaWithAllItems();
    }

    private void damageReceivedFile() {
        String newest = cluster.disk(3).paths().stream()
                .filter(path -> path.startsWith("snapshots/0/") && path.endsWith(".snap"))
                .max(String::compareTo)
                .orElseThrow();
        cluster.disk(3).flipBit(newest, 100_000, 0);
    }

    @Test
    void afterACrashAndDamageToTheFileTheOtherNodesRefillTheNode() {
        dropItems();
        damageReceivedFile();
        cluster.crash(3);
        assertThat(cluster.startDamaged(3)).isTrue();
        cluster.awaitPlacement();
        cluster.awaitEqualReplicas();
        assertThat(cluster.probe(3).store().usedBytes(0)).isGreaterThan(KEYS * 16_000L);
    }

    @Test
    void afterDamageToTheFileTheNodeStartsWithItsOldState() {
        dropItems();
        damageReceivedFile();
        cluster.mayFail(3);
        cluster.runUntil(() -> !cluster.isUp(3), 2 * stallMillis, "node 3 stops");
        assertThat(cluster.start(3)).isTrue();
        requireSameReplicaWithAllItems();
    }
}
