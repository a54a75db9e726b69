package io.ringleader.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.ring.Ring;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests nodes on the same machine. One of them leads all partitions, and the last follower collects several entries for
 * each fsync.
 */
class OneMachineTest {
    private static final long HANDED_HOME_MILLIS = 20_000;
    /** A write takes 3 or 4 ms here, and 5 ms more if it waits until the last follower has collected entries. */
    private static final long SLOW_MILLIS = 7;

    private int written;

    private static OneThreadCluster cluster(long seed) {
        OneThreadCluster cluster = OneThreadCluster.running(seed, options -> {
            options.oneMachine = true;
            options.partitions = 1;
            options.diskDelayNanos = 100_000;
        });
        cluster.runUntil(() -> cluster.leaderOf(0) == 1, HANDED_HOME_MILLIS, "the first node leads");
        cluster.runMillis(1_000);
        return cluster;
    }

    /** The last follower has received all acknowledged entries. Only its disk does not have them yet. */
    @Test
    void readsAtTheLastFollowerDoNotWaitForEntriesToGather() {
        OneThreadCluster cluster = cluster(5);
        assertThat(readsAfterWritesMillis(cluster, 3)).isLessThan(readsAfterWritesMillis(cluster, 2) * 11 / 10);
    }

    private static long readsAfterWritesMillis(OneThreadCluster cluster, int node) {
        long millis = 0;
        for (int i = 0; i < 200; i++) {
            cluster.set(1, "key", "v" + i);
            long beganMillis = cluster.nowMillis();
            assertThat(cluster.client(node).ask("get key")).contains("v" + i);
            millis += cluster.nowMillis() - beganMillis;
        }
        return millis;
    }

    /** Returns the number of writes that waited until the last follower had collected entries. */
    private int slowWrites(OneThreadCluster cluster, long millis) {
        TextClient client = cluster.client(1);
        int slow = 0;
        long endMillis = cluster.nowMillis() + millis;
        while (cluster.nowMillis() < endMillis) {
            slow += cluster.millisOfSet(client, "key" + written++, "v") >= SLOW_MILLIS ? 1 : 0;
        }
        return slow;
    }

    @Test
    void theLastFollowerMakesFewerSyncs() {
        OneThreadCluster cluster = cluster(1);
        long second = cluster.disk(2).changes();
        long third = cluster.disk(3).changes();
        assertThat(slowWrites(cluster, 2_000)).isZero();
        assertThat(3 * (cluster.disk(3).changes() - third))
                .isLessThan(2 * (cluster.disk(2).changes() - second));
        cluster.awaitEqualReplicas();
    }

    @Test
    void withOneFollowerWritesDoNotWaitForEntriesToGather() {
        OneThreadCluster cluster = cluster(2);
        cluster.kill(2);
        cluster.runMillis(1_000);
        assertThat(slowWrites(cluster, 5_000)).isZero();
    }

    /** The second node has a replica of only one of the two partitions. */
    @Test
    void aStalledDiskIsNoticedEvenIfOthersCommit() {
        OneThreadCluster cluster = OneThreadCluster.running(6, options -> {
            options.oneMachine = true;
            options.nodes = 5;
            options.partitions = 64;
            options.diskDelayNanos = 100_000;
        });
        cluster.runUntil(() -> isLedAsWanted(cluster), HANDED_HOME_MILLIS, "the first nodes lead");
        String stalled = key(cluster, Set.of(1, 2, 5)::equals);
        String others = key(cluster, replicas -> replicas.contains(1) && replicas.contains(5) && !replicas.contains(2));
        cluster.stallDisk(2, 60_000);
        TextClient client = cluster.client(1);
        // The other client begins later, so the first write waits for a whole period of collecting.
        assertThat(cluster.millisOfSet(client, stalled, "v")).isGreaterThanOrEqualTo(5);
        keepSetting(cluster.client(1), others);
        int slow = 0;
        for (int i = 0; i < 500; i++) {
            slow += cluster.millisOfSet(client, stalled, "v") >= SLOW_MILLIS ? 1 : 0;
        }
        assertThat(slow).isLessThanOrEqualTo(15);
    }

    private static void keepSetting(TextClient client, String key) {
        client.send(TextClient.set(key, 0, "v"), answer -> keepSetting(client, key));
    }

    private static boolean isLedAsWanted(OneThreadCluster cluster) {
        Ring ring = cluster.config().ring();
        return IntStream.range(0, ring.partitions())
                .allMatch(partition -> cluster.leaderOf(partition) == ring.preferredLeader(partition));
    }

    /** Returns a key of a partition whose nodes satisfy the condition. */
    private static String key(OneThreadCluster cluster, Predicate<Set<Integer>> wanted) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> wanted.test(Set.copyOf(cluster.config().ring().replicas(cluster.partitionOf(key)))))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theFirstNodeGetsAllPartitionsBackAfterARestart() {
        OneThreadCluster cluster = cluster(4);
        cluster.kill(1);
        cluster.runUntil(cluster::everyPartitionIsLed, 3_000, "others lead");
        cluster.start(1);
        cluster.runUntil(() -> cluster.leaderOf(0) == 1, HANDED_HOME_MILLIS, "the first node leads again");
    }
}
