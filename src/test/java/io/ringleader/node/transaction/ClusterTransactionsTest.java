package io.ringleader.node.transaction;

import static io.ringleader.node.OneThreadCluster.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests transactions over several partitions in a simulated cluster, with and without faults. */
class ClusterTransactionsTest {
    @Test
    void aTransactionMayBeAMetaCommand() {
        OneThreadCluster cluster = running(1).withLatency();
        TextClient client = cluster.client(1);
        String commands = "set a0 0 0 1\r\nx\r\nadd a1 0 0 1\r\ny\r\n";
        String request = "ms ringleader:transaction " + commands.length() + " MA O7\r\n" + commands;
        assertThat(client.ask(request)).isEqualTo("HD O7");
        assertThat(cluster.client(2).value("a0") + cluster.client(2).value("a1"))
                .isEqualTo("xy");
        assertThat(client.ask(request)).isEqualTo("NS O7");
    }

    @Test
    void aNamedTransactionMayBeSentAgain() {
        OneThreadCluster cluster = running(2).withLatency();
        String register = Bank.transaction("once register:1 0", "add mail:x 0 0 1\r\n1", "add user:1 0 0 1\r\nx");
        for (int node : cluster.nodes()) {
            assertThat(cluster.client(node).ask(register)).isEqualTo("STORED");
        }
        String other = Bank.transaction("once register:2 0", "add mail:x 0 0 1\r\n2", "add user:2 0 0 1\r\nx");
        assertThat(cluster.client(1).ask(other)).isEqualTo("NOT_STORED");
        assertThat(cluster.client(1).value("user:2")).isNull();
        assertThat(cluster.client(1).value("register:2")).isNull();
    }

    @Test
    void aMistakeIsNamedWithItsLine() {
        TextClient client = running(3).withLatency().client(1);
        assertThat(client.ask(Bank.transaction("set a 0 0 1\r\nx", "get a")))
                .isEqualTo("CLIENT_ERROR transaction line 2: cannot be in a transaction");
        assertThat(client.value("a")).isNull();
    }

    @Tag("check")
    @Test
    void aCoordinatorThatDiesLeavesAllOrNothing() {
        int done = 0;
        for (int seed = 100; seed < 160; seed++) {
            OneThreadCluster cluster = running(seed).withLatency();
            TextClient client = cluster.client(2);
            assertThat(client.ask(TextClient.set("a", 0, "old"))).isEqualTo("STORED");
            cluster.client(1).send(Bank.SETS_A_B_C, _ -> {});
            cluster.world().runMillis(seed % 15);
            cluster.crash(1);
            cluster.runMillis(2_000);
            long beganNanos = cluster.world().monotonicNanos();
            String a = client.value("a");
            assertThat(client.value("b")).isEqualTo(a.equals("new") ? "new" : null);
            assertThat(client.value("c")).isEqualTo(a.equals("new") ? "new" : null);
            assertThat(client.ask(TextClient.set("b", 0, "later"))).isEqualTo("STORED");
            assertThat(cluster.world().monotonicNanos() - beganNanos).isLessThan(100_000_000L);
            done += a.equals("new") ? 1 : 0;
        }
        assertThat(done).isBetween(5, 55);
    }

    /** The leader hears of the coordinator only through the third node, so it may end transactions of a living process. */
    @Test
    void aLeaderThatLearnsIncarnationsLateCostsNoResult() {
        OneThreadCluster cluster = running(4).withLatency();
        int leader = cluster.leaderOf(0);
        int gateway = cluster.followerOf(0);
        List<String> keys = List.of(cluster.keyOf(0, 0), cluster.keyOf(1, 0));
        keys.forEach(key -> cluster.set(gateway, key, "0"));
        cluster.world().cutBetween(SimCluster.host(leader), SimCluster.host(gateway));
        cluster.runMillis(5_000);
        TextClient client = cluster.client(gateway);
        for (int i = 0; i < 20; i++) {
            cluster.probe(gateway).raiseIncarnation();
            cluster.runMillis(20);
            assertThat(client.ask(Bank.transaction("incr " + keys.get(0) + " 1", "incr " + keys.get(1) + " 1")))
                    .isEqualTo("STORED");
        }
        assertThat(keys).map(client::value).containsOnly("20");
    }

    /** Five nodes, two of which are dead. So one partition has lost its majority, and other partitions have not. */
    private static final class HalfDead {
        final OneThreadCluster cluster;
        final String stuck;
        final String free;
        final int freePartition;
        final int asking;
        final int coordinator;
        final TextClient client;

        HalfDead() {
            this(options -> {});
        }

        HalfDead(Consumer<ClusterOptions> change) {
            cluster = running(7, change.andThen(options -> options.nodes = 5));

            int partitions = cluster.config().partitions();
            List<Integer> dead = cluster.config().buildRing().replicas(0).subList(1, 3);
            int other = IntStream.range(1, partitions)
                    .filter(partition -> cluster.config().buildRing().replicas(partition).stream()
                                    .filter(dead::contains)
                                    .count()
                            < 2)
                    .findFirst()
                    .orElseThrow();
            stuck = cluster.keyOf(0, 1);
            freePartition = other;
            free = cluster.keyOf(other, 1);
            List<Integer> alive = cluster.nodes().stream()
                    .filter(node -> !dead.contains(node)
                            && !cluster.config().buildRing().replicas(other).contains(node))
                    .toList();
            coordinator =
                    alive.isEmpty() ? cluster.config().buildRing().replicas(0).get(0) : alive.get(0);
            asking = cluster.nodes().stream()
                    .filter(node -> node != coordinator && !dead.contains(node))
                    .findFirst()
                    .orElseThrow();
            client = cluster.client(asking);
            assertThat(client.ask(TextClient.set(free, 0, "old"))).isEqualTo("STORED");
            dead.forEach(cluster::crash);
            cluster.runMillis(2_000);
            assertThat(client.ask(TextClient.set(free, 0, "old"))).isEqualTo("STORED");
        }

        String transaction() {
            return Bank.transaction("set " + free + " 0 0 3\r\nnew", "set " + stuck + " 0 0 3\r\nnew");
        }
    }

    @Test
    void aRepeatedTransactionIsNotDeniedWhileItMayBeDone() {
        HalfDead half = new HalfDead();
        String named = Bank.transaction("once " + half.free + " 0", "set " + half.stuck + " 0 0 3\r\nnew");
        assertThat(half.client.ask("delete " + half.free)).isEqualTo("DELETED");
        half.cluster.client(half.coordinator).send(named, _ -> {});
        half.cluster.runMillis(100);
        half.cluster.crash(half.coordinator);
        assertThat(half.client.ask(named)).startsWith("SERVER_ERROR outcome unknown");
    }

    @Test
    void aParticipantWithoutAMajorityDoesNotLockKeysForLong() {
        HalfDead half = new HalfDead();
        String[] answer = new String[1];
        half.cluster.client(half.coordinator).send(half.transaction(), text -> answer[0] = text);
        half.cluster.runMillis(1_000);
        assertThat(answer[0]).isNull();
        long beganNanos = half.cluster.world().monotonicNanos();
        assertThat(half.client.value(half.free)).isEqualTo("old");
        assertThat(half.client.ask(TextClient.set(half.free, 0, "newer"))).isEqualTo("STORED");
        assertThat(half.cluster.world().monotonicNanos() - beganNanos).isLessThan(100_000_000L);
        half.cluster.runUntil(() -> answer[0] != null, 3_000, "the transaction is answered");
        assertThat(answer[0]).startsWith("SERVER_ERROR not applied: partition");
    }

    @Test
    void aCoordinatorReleasesKeysBeforeCommandsFailEvenWithTheShortestTimeout() {
        HalfDead half = new HalfDead(options -> options.commandTimeoutMillis = 4 * options.electionTimeoutMillis);
        half.cluster.client(half.coordinator).send(half.transaction(), _ -> {});
        half.cluster.runMillis(half.cluster.options().commandTimeoutMillis / 2 + 5);
        assertThat(half.client.ask(TextClient.set(half.free, 0, "newer"))).isEqualTo("STORED");
    }

    @Test
    void aCommandDoesNotWaitForEachLockedKeyOfItsBatch() {
        HalfDead half = new HalfDead();
        List<String> deletes = IntStream.range(10, 40)
                .mapToObj(number -> "delete " + half.cluster.keyOf(half.freePartition, number))
                .toList();
        String transaction = Bank.transaction(String.join("\r\n", deletes), "delete " + half.stuck);
        half.cluster.client(half.coordinator).send(transaction, _ -> {});
        half.cluster.runMillis(100);
        half.cluster.crash(half.coordinator);
        List<TextClient> waiters =
                deletes.stream().map(each -> half.cluster.client(half.asking)).toList();
        IntStream.range(0, deletes.size()).forEach(i -> waiters.get(i).send(deletes.get(i), _ -> {}));
        half.cluster.runMillis(2);
        long beganNanos = half.cluster.world().monotonicNanos();
        assertThat(half.client.ask(TextClient.set(half.free, 0, "newer"))).isEqualTo("STORED");
        assertThat(half.cluster.world().monotonicNanos() - beganNanos).isLessThan(300_000_000L);
    }

    @Test
    void keysOfATransactionThatCannotEndAreRefused() {
        HalfDead half = new HalfDead();
        half.cluster.client(half.coordinator).send(half.transaction(), _ -> {});
        half.cluster.runMillis(100);
        half.cluster.crash(half.coordinator);
        half.cluster.runMillis(1_000);
        assertThat(half.client.ask("get " + half.free))
                .isEqualTo("SERVER_ERROR not read: a transaction that cannot end holds the key");
        assertThat(half.client.ask(TextClient.set(half.free, 0, "x")))
                .isEqualTo("SERVER_ERROR not applied: a transaction that cannot end holds the key");
        half.cluster.start().awaitLeaders();
        half.cluster.runMillis(5_000);
        assertThat(half.client.value(half.free)).isIn("old", "new");
        assertThat(half.client.value(half.stuck))
                .isEqualTo(half.client.value(half.free).equals("new") ? "new" : null);
    }
}
