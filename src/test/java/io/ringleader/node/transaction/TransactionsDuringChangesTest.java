package io.ringleader.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests transactions in a simulated cluster while the replicas of their partitions move. */
@Tag("long")
class TransactionsDuringChangesTest {
    private static final int CLIENTS_PER_NODE = 2;
    private static final int TRANSFERS = 200;
    /**
     * In this time, the nodes end a transaction whose coordinator has failed. It includes the time for a command and
     * the longest fail-over.
     */
    private static final long SETTLED_MILLIS = 5_000;

    private static OneThreadCluster cluster(long seed) {
        return OneThreadCluster.running(seed, options -> options.spares = 3).withLatency();
    }

    private static void requireNoLocks(OneThreadCluster cluster) {
        cluster.requireNothingLeftBehind();
        for (int node : cluster.nodes()) {
            assertThat(cluster.client(node).ask("stats transactions")).contains("STAT locked_keys 0\r\n");
        }
    }

    @Test
    void moneyIsMovedWithoutAnErrorWhileAllNodesAreReplaced() {
        OneThreadCluster cluster = cluster(1);
        Bank bank = new Bank(cluster, 1);
        int begun = 0;
        for (int leaving = 1; leaving <= 3; leaving++) {
            for (int i = 0; i < CLIENTS_PER_NODE; i++) {
                for (int node : cluster.nodes()) {
                    bank.transfer(cluster.client(node), TRANSFERS);
                    begun += TRANSFERS;
                }
            }
            cluster.apply(3, leaving + 1, leaving + 2, leaving + 3);
            int all = begun;
            cluster.awaitPlacement();
            assertThat(bank.transferred + bank.refused).as("still at work").isLessThan(all);
            cluster.runUntil(() -> bank.transferred + bank.refused + bank.failed == all, 60_000, "all is answered");
            cluster.putAway(leaving);
        }
        assertThat(bank.failed).isZero();
        assertThat(bank.transferred).isGreaterThan(100);
        cluster.runMillis(3_000);
        cluster.nodes().forEach(bank::requireSum);
        requireNoLocks(cluster);
    }

    @Test
    void aCoordinatorThatNeverComesBackLeavesNoLock() {
        int done = 0;
        for (int seed = 100; seed < 130; seed++) {
            OneThreadCluster cluster = cluster(seed);
            cluster.apply(3, 2, 3, 4);
            cluster.runMillis(10L * (seed % 10));
            cluster.client(1).send(Bank.SETS_A_B_C, _ -> {});
            cluster.runMillis(seed % 15);
            cluster.putAway(1);
            cluster.runMillis(SETTLED_MILLIS);
            TextClient client = cluster.client(3);
            String a = client.value("a");
            assertThat(client.value("b")).as("seed %s", seed).isEqualTo(a);
            assertThat(client.value("c")).as("seed %s", seed).isEqualTo(a);
            done += a == null ? 0 : 1;
            cluster.awaitPlacement();
            requireNoLocks(cluster);
        }
        assertThat(done).isBetween(3, 27);
    }
}
