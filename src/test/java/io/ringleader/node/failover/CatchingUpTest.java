package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes that restart, and need some seconds to read and apply their logs. */
class CatchingUpTest {
    private static final int ITEMS = 100;
    private static final long READS_MILLIS = 10_000;
    /** Longer than an election, and much shorter than {@link #READS_MILLIS}. */
    private static final long SHORT_MILLIS = 1_200;

    private final OneThreadCluster cluster = OneThreadCluster.running(8, options -> {
        options.partitions = 1;
        options.snapshotLogBytes = 1 << 20;
    });

    private final int preferred = cluster.config().buildRing().preferredLeader(0);
    private final int other = 1 + preferred % 3;

    CatchingUpTest() {
        cluster.runUntil(() -> cluster.leaderOf(0) == preferred, 20_000, "the preferred node leads");
        for (int i = 0; i < ITEMS; i++) {
            write(other, i);
        }
        cluster.runMillis(500);
    }

    /** Writes an item, and returns how long this took. */
    private long write(int node, int number) {
        return cluster.millisOf(() -> cluster.set(node, "key" + number, "v".repeat(300) + number));
    }

    private void restart(int node) {
        cluster.kill(node);
        cluster.start(node);
        cluster.stallLoop(node, "read", READS_MILLIS);
    }

    @Tag("check")
    @Test
    void thePreferredLeaderLeadsAgainOnlyWhenItHasAppliedItsLog() {
        cluster.runMillis(600_000); // the next leader forgets the backoff of its earlier transfers
        restart(preferred);
        long readsUntilMillis = cluster.nowMillis() + READS_MILLIS;
        while (cluster.nowMillis() < readsUntilMillis - SHORT_MILLIS) {
            assertThat(write(other, 1)).isLessThan(SHORT_MILLIS);
            assertThat(cluster.leaderOf(0)).isNotEqualTo(preferred);
            assertThat(cluster.raft(preferred).isCaughtUp()).isFalse();
            cluster.runMillis(50);
        }
        cluster.runUntil(() -> cluster.raft(preferred).isCaughtUp(), 3_000, "the node is caught up");
        assertThat(cluster.probe(preferred).appliedIndex(0)).isGreaterThan(ITEMS);
        cluster.runUntil(() -> cluster.leaderOf(0) == preferred, 20_000, "the preferred node leads again");
        cluster.awaitEqualReplicas();
    }

    /** Another replica can answer at once. */
    @Test
    void aReadAtANodeThatCatchesUpDoesNotWaitForTheLog() {
        restart(other);
        cluster.runUntil(() -> cluster.raft(other).commitIndex() > ITEMS, 2_000, "the node knows what is committed");
        for (int i = 0; i < ITEMS; i++) {
            long beganMillis = cluster.nowMillis();
            assertThat(cluster.client(other).value("key" + i)).endsWith("v" + i);
            assertThat(cluster.nowMillis() - beganMillis).isLessThan(SHORT_MILLIS);
        }
        assertThat(cluster.raft(other).isCaughtUp()).isFalse();
    }

    /**
     * All nodes have a long log to apply, so one of them must lead although it is not caught up. The last check needs a
     * seed with which all nodes notice their stalled reads in the same tick. Otherwise the leader hands over once.
     */
    @Test
    void afterAPowerCutALeaderIsElectedWithoutDelay() {
        cluster.nodes().forEach(cluster::crash);
        cluster.start();
        cluster.nodes().forEach(node -> cluster.stallLoop(node, "read", READS_MILLIS));
        cluster.runUntil(cluster::everyPartitionIsLed, SHORT_MILLIS, "there is a leader");
        int leader = cluster.leaderOf(0);
        assertThat(cluster.raft(leader).isCaughtUp()).isFalse();

        cluster.runUntil(
                () -> cluster.raft(leader).isCaughtUp(), READS_MILLIS + 1_000, "the leader has applied its log");

        assertThat(write(other, 1)).isLessThan(SHORT_MILLIS);
        assertThat(cluster.leaderOf(0)).as("nobody else had to take over").isEqualTo(leader);
        cluster.awaitEqualReplicas();
    }
}
