package io.ringleader.lab.sim;

import static io.ringleader.config.ReadPolicy.Mode.INDEX;
import static io.ringleader.config.ReadPolicy.Mode.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.Contest.WrongClocks;
import io.ringleader.lab.sim.workload.Bystanders;
import io.ringleader.lab.sim.workload.OldLocks;
import io.ringleader.lab.sim.workload.Rivals;
import io.ringleader.lab.sim.workload.Rivals.Move;
import io.ringleader.lab.sim.workload.StuckPipelines;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.apply.StoreHost;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets clients compete for locks at two proxies. The workloads fail by themselves if an answer is wrong or late. */
class ContestTest {
    private static final int PROXY = 101;
    private static final int OTHER_PROXY = 102;
    private static final long ROUND_TRIP_MILLIS = 4;

    private final Coverage coverage = new Coverage();
    private final Random random = new Random(1);
    private final OneThreadCluster cluster =
            OneThreadCluster.forProxies(1, options -> options.commandTimeoutMillis = 5_000);

    ContestTest() {
        cluster.proxies().begin(ProxyPlan.usual(2, 100), random, coverage);
        cluster.proxies().awaitLinks();
    }

    private void race(int clients, Move... moves) {
        Rivals.Habits habits = new Rivals.Habits(clients, 2, List.of(moves));
        new Contest(cluster, random, coverage).race(new Rivals(cluster, random, coverage, habits), WrongClocks.NONE);
    }

    /** Lets the rivals race in a cluster with three proxies, in which each shared key has its own partition. */
    private void race(Rivals.Habits habits, ReadPolicy.Mode reads, WrongClocks wrongClocks) {
        OneThreadCluster wide = OneThreadCluster.forProxies(1, options -> {
            options.partitions = Math.max(4, habits.keys());
            options.commandTimeoutMillis = 5_000;
            options.reads = new ReadPolicy(reads, 10);
        });
        wide.proxies().begin(ProxyPlan.usual(3, 100), random, coverage);
        wide.proxies().awaitLinks();
        new Contest(wide, random, coverage).race(new Rivals(wide, random, coverage, habits), wrongClocks);
        assertSeen(Sight.RIVALS_RACED);
    }

    private static Rivals.Habits withGuests(Move move, Move... guests) {
        return new Rivals.Habits(3, 2, List.of(move), List.of(guests), 1);
    }

    private void assertSeen(Sight sight) {
        assertThat(coverage.count(sight.toString())).as(sight.toString()).isPositive();
    }

    @Tag("check")
    @Test
    void aTransactionIsRefusedOnlyIfARivalHasChangedItsKey() {
        race(3, Move.CAS, Move.CHECK, Move.INTERACTIVE);
        assertSeen(Sight.RIVAL_REFUSED);
    }

    @Tag("check")
    @Test
    void aNamedTransactionIsNotRefusedForTheEffectOfItsCopy() {
        race(2, Move.TWICE);
        assertSeen(Sight.NAME_SENT_TWICE);
    }

    @Test
    void aSumThatHasWaitedForALockIncludesTheChangeOfTheHolder() {
        race(4, Move.SUM);
        assertSeen(Sight.RIVAL_COUNTED);
    }

    @Tag("check")
    @Test
    void transactionsOfManyPartitionsDoNotStarveEachOther() {
        race(new Rivals.Habits(8, 16, List.of(Move.WIDE)), INDEX, WrongClocks.NONE);
    }

    @Tag("check")
    @Test
    void writersWhoseKeysFormARingDoNotStarve() {
        race(new Rivals.Habits(3, 3, List.of(Move.RING)), INDEX, WrongClocks.NONE);
    }

    @Tag("check")
    @Test
    void aCrowdOfWritersDoesNotStarve() {
        race(new Rivals.Habits(48, 2, List.of(Move.BLIND)), INDEX, WrongClocks.NONE);
    }

    @Tag("check")
    @Test
    void wrongClocksLetNoWriterStarve() {
        race(new Rivals.Habits(24, 2, List.of(Move.BLIND)), INDEX, WrongClocks.ALL);
    }

    /** Two rivals take the keys of the third rival in turn, and wait only in the other partition. */
    @Tag("check")
    @Test
    void aWriterWhoseClockIsAheadGetsTwoKeysOfOnePartition() {
        OneThreadCluster narrow = OneThreadCluster.forProxies(1, options -> options.partitions = 2);
        narrow.proxies().begin(ProxyPlan.usual(2, 100), random, coverage);
        narrow.proxies().awaitLinks();
        narrow.proxies().get(OTHER_PROXY).clock.setOffsetMillis(3_600_000);
        Rivals ring = new Rivals(narrow, random, coverage, new Rivals.Habits(3, 3, List.of(Move.RING)));
        ring.race(List.of(1, PROXY, OTHER_PROXY), 2 * narrow.options().commandTimeoutMillis);
        assertSeen(Sight.RIVALS_RACED);
    }

    @Tag("check")
    @Test
    void plainCommandsGetTheKeysOfWaitingTransactions() {
        race(withGuests(Move.TAIL, Move.PLAIN_WRITE, Move.PLAIN_READ), INDEX, WrongClocks.NONE);
    }

    @Tag("check")
    @Test
    void aLeaseHidesNoTransactionThatHasWaitedForALock() {
        race(withGuests(Move.BLIND, Move.LOCAL, Move.LOCAL), LOCAL, WrongClocks.NONE);
        assertSeen(Sight.SECOND_KEY_READ);
    }

    @Test
    void leadersDoNotEndTheTransactionsOfAProxyWithASingleLink() {
        cluster.proxies().restartWithSingleLink(PROXY, cluster.followerOf(0));
        cluster.proxies().awaitLinks();
        race(2, Move.CAS);
        assertSeen(Sight.RIVALS_RACED);
    }

    @Test
    void aBystanderDoesNotWaitForTheLocksOfAFrozenProxy() {
        new Bystanders(cluster, random, coverage, PROXY, ROUND_TRIP_MILLIS).besideFrozenProxy(OTHER_PROXY);
        assertSeen(Sight.BYSTANDERS_BESIDE_FROZEN_PROXY);
    }

    @Test
    void pipelinesKeepTheirOrderWhileManyKeysOfTheirPartitionAreLocked() {
        for (int round = 0; round < 5; round++) {
            new StuckPipelines(cluster, random, coverage).besideFrozenProxy(PROXY, OTHER_PROXY);
            cluster.proxies().awaitLinks();
        }
        assertSeen(Sight.PIPELINES_BESIDE_FROZEN_PROXY);
    }

    @Test
    void leadersEndTheLocksOfANodeThatHasRaisedItsIncarnation() {
        cluster.runMillis(3_000);
        int gateway = cluster.nodes().stream()
                .filter(node -> node != cluster.leaderOf(0) && node != cluster.leaderOf(1))
                .findFirst()
                .orElseThrow();
        String sets = TextClient.set(cluster.keyOf(0, 0), 0, "1") + "\r\n" + TextClient.set(cluster.keyOf(1, 0), 0, "1")
                + "\r\n";
        cluster.client(gateway).send(TextClient.transaction(sets), answer -> {});
        StoreHost ofLeader = cluster.probe(cluster.leaderOf(0)).store();
        BooleanSupplier isLocked = () -> ofLeader.stores().stream().anyMatch(store -> store.lockedKeys() > 0);
        cluster.runUntil(isLocked, 100, "the transaction holds a lock");
        cluster.stallLoop(gateway, "client", 1_000);
        cluster.probe(gateway).raiseIncarnation();
        cluster.runMillis(300);
        assertThat(isLocked.getAsBoolean()).isFalse();
    }

    @Test
    void commandsWaitForOldLocksIfNodesStartSecondsApart() {
        new OldLocks(cluster, random, coverage).run(() -> {
            int first = cluster.leaderOf(0);
            cluster.nodes().forEach(cluster::crash);
            cluster.start(first);
            cluster.runMillis(4_000);
            cluster.start();
        });
        assertSeen(Sight.CRASH_WITH_LOCKS);
    }
}
