package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks in a simulated cluster that items, locks, names of transactions and holds of backups expire at the right time,
 * even if the clocks of the machines are wrong.
 */
class ClusterTimeTest {
    private static final int TWO_HOURS_MILLIS = 7_200_000;
    private static final int MINUTE_MILLIS = 60_000;

    private final OneThreadCluster cluster = OneThreadCluster.running(1);

    private List<String> keysOfAllPartitions() {
        List<String> keys = new ArrayList<>();
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            keys.add(cluster.keyOf(partition, 0));
        }
        return keys;
    }

    private static String expiring(String verb, String key, long exptime) {
        return verb + " " + key + " 0 " + exptime + " 1\r\nx";
    }

    private void store(String verb, List<String> keys, int seconds) {
        keys.forEach(key ->
                assertThat(cluster.client(1).ask(expiring(verb, key, seconds))).isEqualTo("STORED"));
    }

    private void requireAll(List<String> keys) {
        keys.forEach(key -> assertThat(cluster.client(1).value(key)).as(key).isEqualTo("x"));
    }

    /** All nodes lose power. One node boots first, with a wrong clock that is corrected some seconds later. */
    private void restartWithOneWrongClock(int wrong, long aheadMillis) {
        cluster.nodes().forEach(cluster::crash);
        cluster.skew(wrong, aheadMillis);
        cluster.start(wrong);
        cluster.runMillis(4_000);
        cluster.nodes().stream().filter(node -> node != wrong).forEach(cluster::start);
        cluster.awaitLeaders();
        cluster.skew(wrong, 0);
        cluster.runMillis(2_000);
    }

    /** Returns the milliseconds until the lock can be taken again. */
    private long millisHeld(String key) {
        long beganMillis = cluster.nowMillis();
        while (!cluster.client(2).ask(expiring("add", key, 5)).equals("STORED")) {
            cluster.runMillis(100);
            assertThat(cluster.nowMillis() - beganMillis).as("%s, ms", key).isLessThan(5 * MINUTE_MILLIS);
        }
        return cluster.nowMillis() - beganMillis;
    }

    private String transaction(String text) {
        return cluster.client(1).ask("append ringleader:transaction 0 0 " + text.length() + "\r\n" + text);
    }

    @Test
    void timePassesWhileTheStoreLoopsHang() {
        store("add", List.of("lock"), 20);
        cluster.nodes().forEach(node -> cluster.stallLoop(node, "store", 30_000));
        cluster.runMillis(30_100);
        assertThat(cluster.client(1).value("lock")).isNull();
    }

    @Tag("check")
    @Test
    void afterAStartWithAWrongClockALockIsHeldAsLongAsAsked() {
        restartWithOneWrongClock(2, TWO_HOURS_MILLIS);
        List<String> locks = keysOfAllPartitions();
        store("add", locks, 60);
        assertThat(millisHeld(locks.get(0))).isBetween(59_000L, 62_000L);
        assertThat(millisHeld(locks.get(3))).isLessThan(2_000L);
    }

    @Test
    void theNameOfATransactionOutlivesAStartWithAWrongClock() {
        String counter = cluster.keyOf(0, 0);
        String request = "once " + cluster.keyOf(1, 0) + " 3600\r\nset " + counter + " 0 0 1\r\n1\r\n";
        assertThat(transaction(request)).isEqualTo("STORED");
        cluster.set(1, counter, "2");
        restartWithOneWrongClock(2, TWO_HOURS_MILLIS);
        assertThat(transaction(request)).isEqualTo("STORED");
        assertThat(cluster.client(1).value(counter)).isEqualTo("2");
    }

    @Tag("check")
    @Test
    void anItemTouchedInATransactionLivesAsLongAsAsked() {
        String key = cluster.keyOf(2, 0);
        TextClient client = cluster.client(3);
        assertThat(client.ask(expiring("set", key, 10))).isEqualTo("STORED");
        assertThat(client.ask("begin")).isEqualTo("OK");
        assertThat(client.ask("touch " + key + " 60")).isEqualTo("TOUCHED");
        assertThat(client.ask("commit")).isEqualTo("COMMITTED");
        assertThat(millisHeld(key)).isBetween(59_000L, 62_000L);
    }

    @Tag("check")
    @Test
    void aUnixTimeIsUnderstoodByTheClockOfTheClientsNode() {
        int leader = cluster.leaderOf(0);
        int asked = leader % 3 + 1;
        cluster.skew(leader, TWO_HOURS_MILLIS);
        String key = cluster.keyOf(0, 0);
        long inAMinute = cluster.clock(asked).wallMillis() / 1_000 + 60;
        assertThat(cluster.client(asked).ask(expiring("set", key, inAMinute))).isEqualTo("STORED");
        assertThat(cluster.client(leader).ask("mg " + key + " t")).isIn("HD t60", "HD t59");
        assertThat(millisHeld(key)).isBetween(58_000L, 62_000L);
    }

    @Tag("check")
    @Test
    void whileAllNodesAreDownTimeStandsStill() {
        List<String> keys = keysOfAllPartitions();
        store("set", keys, 60);
        cluster.nodes().forEach(cluster::crash);
        cluster.runMillis(10 * MINUTE_MILLIS);
        cluster.start().awaitLeaders();
        requireAll(keys);
        assertThat(millisHeld(keys.get(0))).isLessThan(62_000L);
    }

    /** No node remembers how much time has passed, so only a stamp in the log can tell. */
    @Tag("long")
    @Test
    void aCrashOfAllNodesAddsAtMostAMinute() {
        String lock = cluster.keyOf(0, 0);
        store("add", List.of(lock), 300);
        cluster.runMillis(4 * MINUTE_MILLIS);
        cluster.nodes().forEach(cluster::crash);
        cluster.start().awaitLeaders();
        cluster.runMillis(55_000);
        requireAll(List.of(lock));
        cluster.runMillis(70_000);
        assertThat(cluster.client(1).value(lock)).isNull();
    }

    /** Each leader is cut off just after a write, so its successor applies this write only after the election. */
    @Test
    void electionsDoNotDelayTheEndOfALock() {
        String lock = cluster.keyOf(0, 0);
        store("add", List.of(lock), 30);
        long beganMillis = cluster.nowMillis();
        for (int election = 0; election < 6; election++) {
            int leader = cluster.leaderOf(0);
            cluster.client(leader).ask(expiring("set", cluster.keyOf(0, 1), 0));
            cluster.isolate(leader);
            cluster.runMillis(1_500);
            cluster.heal();
            cluster.runMillis(1_500);
        }
        millisHeld(lock);
        assertThat(cluster.nowMillis() - beganMillis).isBetween(29_900L, 30_300L);
    }

    @Test
    void aLockEndsOnTimeUnderALeaderThatHasReceivedItLate() {
        String lock = cluster.keyOf(0, 0);
        int leader = cluster.leaderOf(0);
        int late = cluster.followerOf(0);
        cluster.isolate(late);
        cluster.client(leader).ask(expiring("add", lock, 30));
        long beganMillis = cluster.nowMillis();
        cluster.runMillis(20_000);
        cluster.heal();
        cluster.runMillis(3_000);
        cluster.probe(leader).transferLeadership(0, late);
        cluster.runMillis(8_000);
        millisHeld(lock);
        assertThat(cluster.nowMillis() - beganMillis).isLessThan(31_300);
    }

    /** The third node is down, so nobody can replace the leader while it is frozen. */
    @Test
    void aLockEndsOnTimeAfterItsLeaderWasFrozen() {
        cluster.awaitVoters();
        cluster.kill(3);
        cluster.runMillis(3_000);
        String key = cluster.keyOf(0, 0);
        store("add", List.of(key), 30);
        cluster.pause(cluster.leaderOf(0), 20_000);
        cluster.runMillis(25_000);
        assertThat(25_000 + millisHeld(key)).isBetween(29_900L, 31_000L);
    }
}
