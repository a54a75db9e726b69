package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.StoppedNode;
import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.storage.ClockFile;
import io.ringleader.storage.ClockFile.Note;
import io.ringleader.storage.ClockFile.Position;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Times to live pass while nodes are stopped, but no lock ends early. */
class DowntimeTest {
    private static final int MINUTE_MILLIS = 60_000;
    private static final int NOTED_MILLIS = 1_500;

    private OneThreadCluster cluster;

    private void begin(int nodes) {
        cluster = OneThreadCluster.forProxies(1, options -> {
            options.nodes = nodes;
            options.replicas = nodes;
            options.partitions = 1;
        });
        cluster.awaitVoters();
    }

    private void lock(int seconds) {
        assertThat(cluster.client(1).ask(TextClient.set("lock", seconds, "x"))).isEqualTo("STORED");
    }

    private long secondsLeft() {
        String answer = cluster.client(cluster.leaderOf(0)).ask("mg lock t");
        assertThat(answer).startsWith("HD t");
        return Long.parseLong(answer.split(" ")[1].substring(1));
    }

    /** Kills all nodes when they have taken their notes. */
    private void killAllFor(long millis) {
        cluster.runMillis(NOTED_MILLIS);
        cluster.nodes().forEach(cluster::kill);
        cluster.runMillis(millis);
    }

    private void startAll() {
        cluster.start().awaitLeaders();
    }

    private void lead(int node) {
        cluster.runMillis(500);
        if (cluster.leaderOf(0) != node) {
            cluster.probe(cluster.leaderOf(0)).transferLeadership(0, node);
        }
        cluster.runUntil(() -> cluster.leaderOf(0) == node, 1_000, "node " + node + " leads");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aCodeExpiresWhileAllNodesAreStopped(int nodes) {
        begin(nodes);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        assertThat(proxy.client().ask(TextClient.set("code", 10, "x"))).isEqualTo("STORED");
        cluster.nodes().forEach(cluster::stop);
        cluster.runMillis(25_000);
        startAll();
        assertThat(proxy.awaitReady().client().ask("get code")).isEqualTo("END");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeAfterAKillCountsOnce(boolean hasSnapshot) {
        begin(3);
        lock(600);
        cluster.runMillis(100);
        cluster.nodes().stream()
                .filter(any -> hasSnapshot)
                .forEach(node -> cluster.probe(node).takeSnapshot(0));
        for (int stop = 1; stop <= 3; stop++) {
            killAllFor(MINUTE_MILLIS);
            startAll();
            cluster.runMillis(2_000); // the leader writes a new time stamp
        }
        assertThat(secondsLeft()).isBetween(404L, 410L);
    }

    /** The followers learn of the commit only with the leader's next message. */
    @Test
    void aStopCountsAtAFollowerThatHasNotAppliedTheLastWrite() {
        begin(3);
        int leader = cluster.leaderOf(0);
        assertThat(cluster.client(leader).ask(TextClient.set("lock", 600, "x"))).isEqualTo("STORED");
        List<Integer> followers =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        cluster.nodes().forEach(cluster::isolate);
        assertThat(followers)
                .allMatch(node ->
                        cluster.raft(node).commitIndex() < cluster.raft(leader).commitIndex());
        cluster.nodes().forEach(cluster::stop);
        cluster.runMillis(MINUTE_MILLIS);
        cluster.heal();
        followers.forEach(cluster::start);
        cluster.awaitLeaders();
        assertThat(secondsLeft()).isBetween(536L, 540L);
    }

    /**
     * The read must reach the follower before the follower has applied the noted entry. This depends on the node's own reads at
     * its start, so the test tries many moments.
     */
    @Tag("check")
    @Test
    void theFirstReadAtAFollowerFindsNoExpiredCode() {
        for (int millis = 0; millis <= 600; millis += 25) {
            for (int node = 1; node <= 3; node++) {
                begin(3);
                lock(10);
                killAllFor(25_000);
                cluster.start();
                cluster.nodes().forEach(each -> cluster.stallLoop(each, "store", 1_100));
                cluster.runMillis(millis);
                assertThat(cluster.client(node).ask("get lock"))
                        .as("node %d after %d ms", node, millis)
                        .isEqualTo("END");
            }
        }
    }

    @Test
    void aStartWithoutAQuorumKeepsTheNotes() {
        begin(3);
        lock(600);
        killAllFor(MINUTE_MILLIS);
        for (int node : cluster.nodes()) {
            cluster.start(node);
            cluster.runMillis(3_000);
            cluster.kill(node);
        }
        startAll();
        assertThat(secondsLeft()).isBetween(527L, 530L);
    }

    @Test
    void afterARebootTheStopDoesNotCount() {
        begin(1);
        lock(600);
        cluster.runMillis(NOTED_MILLIS);
        MemoryDisk withNotes = cluster.disk(1).copy(0);
        cluster.crash(1);
        cluster.replaceDisk(1, withNotes);
        cluster.runMillis(MINUTE_MILLIS);
        startAll();
        assertThat(secondsLeft()).isBetween(598L, 600L);
    }

    /** Nothing can expire before the lock, so no other time stamp corrects the noted times. */
    @Test
    void aLockOfARebootedLeaderLastsUnderALeaderWithANote() {
        begin(3);
        cluster.set(1, "other", "x");
        killAllFor(10 * MINUTE_MILLIS);
        cluster.crash(1);
        startAll();
        lead(1);
        lock(60);
        lead(2);
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    @Test
    void aLockAfterBeginLastsIfARebootedFollowerHasReadItsKey() {
        begin(3);
        cluster.set(1, "other", "x");
        killAllFor(10 * MINUTE_MILLIS);
        cluster.crash(1);
        startAll();
        lead(2);
        cluster.runMillis(1_000);
        cluster.askAll(cluster.client(1), List.of("begin", TextClient.store("add", "lock", 60, "x"), "commit"));
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "add lock 0 60 1\r\nx",
                "touch lock 60",
                "mg lock N60",
                "ms lock 1 T60 E7 ME\r\nx",
                "md lock I T60"
            })
    void aLockAfterBeginLastsIfARebootedLeaderHasReadItsKey(String command) {
        begin(3);
        cluster.set(1, command.startsWith("touch") || command.startsWith("md") ? "lock" : "other", "x");
        killAllFor(10 * MINUTE_MILLIS);
        cluster.crash(1);
        startAll();
        lead(1);
        TextClient client = cluster.client(1);
        cluster.askAll(client, List.of("begin", command));
        lead(2);
        assertThat(client.ask("commit")).isEqualTo("COMMITTED");
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    @Test
    void aMetaLockAfterBeginLastsBehindAProxy() {
        begin(3);
        cluster.set(1, "other", "x");
        killAllFor(10 * MINUTE_MILLIS);
        cluster.crash(1);
        startAll();
        lead(1);
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();
        cluster.askAll(client, List.of("begin", "mg lock N60"));
        lead(2);
        assertThat(client.ask("commit")).isEqualTo("COMMITTED");
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    /** An older release ignores the file, so it is ten minutes behind when it grants the lock. */
    @Test
    void anOldNoteEndsNoLaterLock() throws IOException {
        begin(1);
        cluster.set(1, "other", "x");
        killAllFor(10 * MINUTE_MILLIS);
        ClockFile old = ClockFile.read(cluster.disk(1)).orElseThrow();
        cluster.disk(1).delete(ClockFile.NAME);
        startAll();
        lock(60);
        killAllFor(0);
        old.write(cluster.disk(1));
        startAll();
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    /** A single node whose log was reverted gives other entries the same index and term. */
    @Test
    void aNoteAboutAnotherEntryEndsNoLock() throws IOException {
        begin(1);
        lock(60);
        killAllFor(0);
        ClockFile file = ClockFile.read(cluster.disk(1)).orElseThrow();
        Position at = file.notes().get(0).position();
        Position other = new Position(at.index(), at.term(), at.stampMillis() + MINUTE_MILLIS);
        List<Note> notes = List.of(new Note(0, other, file.notes().get(0).aheadMillis() + MINUTE_MILLIS));
        new ClockFile(file.origin(), file.monotonicNanos(), file.clusterId(), notes).write(cluster.disk(1));
        startAll();
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    @Test
    void aJumpOfTheClockBeforeTheLastNoteCountsThreeSeconds() {
        begin(1);
        lock(600);
        cluster.runMillis(NOTED_MILLIS);
        cluster.clock(1).jumpAhead(5 * MINUTE_MILLIS);
        killAllFor(0);
        startAll();
        assertThat(secondsLeft()).isBetween(593L, 597L);
    }

    @Test
    void anIdleNodeWritesNoNotes() {
        begin(1);
        cluster.set(1, "other", "x");
        cluster.runMillis(NOTED_MILLIS);
        ClockFile file = ClockFile.read(cluster.disk(1)).orElseThrow();
        cluster.runMillis(5_000);
        assertThat(ClockFile.read(cluster.disk(1))).contains(file);
    }

    @Test
    void aBackupOfAStoppedNodeKnowsTheTimeOfTheStop() throws IOException {
        begin(1);
        lock(600);
        killAllFor(MINUTE_MILLIS);
        try (StoppedNode node = MachineSnapshot.read(cluster, 1)) {
            PartitionStore store = node.load(0, Long.MAX_VALUE);
            assertThat(node.notedMillis(store, cluster.clock(1)) - store.stateTimeMillis())
                    .isBetween(61_400L, 61_600L);
        }
    }
}
