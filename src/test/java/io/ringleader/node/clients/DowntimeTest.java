package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.StoppedNode;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.storage.ClockFile;
import io.ringleader.storage.ClockFile.Note;
import io.ringleader.storage.ClockFile.Position;
import io.ringleader.storage.ClockFile.Times;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times to live pass while nodes are stopped, but no lock ends early. Only with one replica does a wall clock count. */
class DowntimeTest {
    private static final int MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60L * MINUTE_MILLIS;
    private static final int NOTED_MILLIS = 1_500;

    private OneThreadCluster cluster;

    private void begin(int nodes) {
        begin(nodes, 1);
    }

    private void begin(int nodes, int partitions) {
        cluster = OneThreadCluster.forProxies(1, options -> {
            options.nodes = nodes;
            options.replicas = nodes;
            options.partitions = partitions;
            options.spares = 3 - nodes;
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

    private void killAllAtOnceFor(long millis) {
        cluster.nodes().forEach(cluster::kill);
        cluster.runMillis(millis);
    }

    /** Cuts the power of all machines for a minute, and starts them with wall clocks that are this much ahead. */
    private void rebootAll(long aheadMillis) {
        cluster.nodes().forEach(cluster::crash);
        cluster.runMillis(MINUTE_MILLIS);
        cluster.nodes().forEach(node -> cluster.skew(node, aheadMillis));
        startAll();
    }

    /** Writes for longer than the nodes need for a note. */
    private void keepBusy() {
        for (int write = 0; write < 15; write++) {
            cluster.set(1, "other", "x");
            cluster.runMillis(100);
        }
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

    /** The floor of the term alone would count half a second less. */
    @Test
    void aStopInGoodOrderCountsInFull() {
        begin(1);
        keepBusy();
        lock(10);
        cluster.stop(1);
        cluster.runMillis(10_100);
        startAll();
        assertThat(cluster.client(1).ask("get lock")).isEqualTo("END");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeAfterAKillCountsOnce(boolean hasSnapshot) {
        begin(3);
        lock(600);
        cluster.runMillis(100);
        cluster.nodes().stream()
                .filter(_ -> hasSnapshot)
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
        cluster.runMillis(600); // the longest election timeout, so that the result does not depend on a random timer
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

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 16", "3, 1", "3, 16"})
    void aCodeExpiresAfterTheKillOfBusyNodes(int nodes, int partitions) {
        begin(nodes, partitions);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        for (int write = 0; write < 15; write++) {
            cluster.runMillis(100);
            assertThat(proxy.client().ask(TextClient.set("code", 20, "x"))).isEqualTo("STORED");
        }
        killAllAtOnceFor(25_000);
        startAll();
        assertThat(proxy.awaitReady().client().ask("get code")).isEqualTo("END");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeAfterTheKillOfABusyNodeCountsOnce(boolean hasSnapshot) {
        begin(1);
        lock(600);
        for (int stop = 1; stop <= 3; stop++) {
            keepBusy();
            if (hasSnapshot) {
                cluster.probe(1).takeSnapshot(0);
                cluster.runMillis(100);
            }
            killAllAtOnceFor(MINUTE_MILLIS);
            startAll();
        }
        assertThat(secondsLeft()).isBetween(415L, 418L);
    }

    @Test
    void aStopCountsAtAFollowerSoonAfterTheFirstWriteOfATerm() {
        begin(3);
        lead(2);
        lead(1);
        lock(600);
        cluster.runMillis(20);
        killAllAtOnceFor(MINUTE_MILLIS);
        cluster.start(2);
        cluster.start(3);
        cluster.awaitLeaders();
        assertThat(secondsLeft()).isBetween(536L, 541L);
    }

    @Test
    void aStopCountsAtOnceAfterTheFirstWriteOfASingleNode() {
        begin(1);
        cluster.runMillis(NOTED_MILLIS);
        cluster.stallLoop(1, "snapshot", HOUR_MILLIS);
        lock(600);
        killAllAtOnceFor(MINUTE_MILLIS);
        startAll();
        assertThat(secondsLeft()).isBetween(539L, 541L);
    }

    /** The node counts only 3 s of its pause. Its snapshot loop writes no new note before the kill. */
    @ParameterizedTest
    @ValueSource(ints = {3_300, 10 * MINUTE_MILLIS})
    void aNoteFromBeforeAPauseShortensNoLaterLock(int pauseMillis) {
        begin(1);
        keepBusy();
        cluster.stallLoop(1, "snapshot", 2 * HOUR_MILLIS);
        cluster.pause(1, pauseMillis);
        cluster.runMillis(pauseMillis + 1_000);
        long sentMillis = cluster.nowMillis();
        lock(60);
        killAllAtOnceFor(0);
        startAll();
        cluster.runMillis(sentMillis + 59_950 - cluster.nowMillis());
        assertThat(secondsLeft()).isPositive();
    }

    /** The snapshot loop gets the note before the pause, and writes it only after the lock. */
    @Test
    void aNoteThatWaitedDuringAPauseIsNotWritten() {
        begin(1);
        cluster.runMillis(2 * MINUTE_MILLIS);
        cluster.stallLoop(1, "snapshot", 2 * HOUR_MILLIS);
        keepBusy();
        cluster.pause(1, 10 * MINUTE_MILLIS);
        cluster.runMillis(10 * MINUTE_MILLIS + 1_000);
        lock(60);
        cluster.stallLoop(1, "store", HOUR_MILLIS);
        cluster.stallLoop(1, "snapshot", 0);
        cluster.runMillis(100);
        killAllAtOnceFor(0);
        startAll();
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    @Test
    void aStopCountsSoonAfterAPause() {
        begin(1);
        keepBusy();
        cluster.pause(1, 10 * MINUTE_MILLIS);
        cluster.runMillis(10 * MINUTE_MILLIS + 1_000);
        lock(600);
        cluster.runMillis(100);
        killAllAtOnceFor(MINUTE_MILLIS);
        startAll();
        assertThat(secondsLeft()).isBetween(539L, 541L);
    }

    /** Node 2 has counted the stop, so it is ten minutes ahead of the rebooted leader until the lock arrives. */
    @Test
    void aStaleNoteOfAFollowerEndsNoLockOfARebootedLeader() {
        begin(3);
        cluster.set(1, "other", "x");
        killAllFor(10 * MINUTE_MILLIS);
        cluster.crash(1);
        startAll();
        lead(1);
        cluster.runMillis(NOTED_MILLIS);
        cluster.nodes().forEach(node -> cluster.stallLoop(node, "snapshot", HOUR_MILLIS));
        lock(60);
        killAllAtOnceFor(0);
        cluster.start(2);
        cluster.start(3);
        cluster.awaitLeaders();
        assertThat(secondsLeft()).isBetween(56L, 60L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void aCodeExpiresWhileTheMachineOfASingleNodeReboots(int partitions) {
        begin(1, partitions);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        assertThat(proxy.client().ask(TextClient.set("code", 20, "x"))).isEqualTo("STORED");
        rebootAll(0);
        assertThat(proxy.awaitReady().client().ask("get code")).isEqualTo("END");
    }

    /** The second power loss comes before the node has written a note. */
    @ParameterizedTest
    @ValueSource(ints = {0, NOTED_MILLIS})
    void theTimeOfARebootCountsOnce(int upMillis) {
        begin(1);
        lock(600);
        for (int reboot = 1; reboot <= 3; reboot++) {
            cluster.runMillis(upMillis);
            cluster.crash(1);
            cluster.runMillis(MINUTE_MILLIS);
            cluster.start(1);
        }
        cluster.awaitLeaders();
        assertThat(secondsLeft() + 3 * upMillis / 1_000).isBetween(419L, 422L);
    }

    @Test
    void aRebootCountsAsADayAtMost() {
        begin(1);
        lock(2 * 86_400);
        rebootAll(1_000 * HOUR_MILLIS);
        assertThat(secondsLeft()).isBetween(86_399L, 86_402L);
    }

    @Test
    void aClockThatIsBehindCountsNothing() {
        begin(1);
        lock(600);
        rebootAll(-HOUR_MILLIS);
        assertThat(secondsLeft()).isBetween(599L, 600L);
    }

    @Test
    void aClockThatWasCorrectedBeforeTheRebootEndsNoLock() {
        begin(1);
        cluster.skew(1, -HOUR_MILLIS);
        lock(600);
        cluster.runMillis(90_000);
        cluster.skew(1, 0);
        cluster.runMillis(NOTED_MILLIS);
        rebootAll(0);
        assertThat(secondsLeft()).isBetween(448L, 450L);
    }

    /** The note with the wrong time may also be from the previous process. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClockThatWasCorrectedOnAFullDiskEndsNoLock(boolean restarts) {
        begin(1);
        cluster.skew(1, -HOUR_MILLIS);
        lock(600);
        cluster.runMillis(NOTED_MILLIS);
        cluster.disk(1).faults().failWrites(write -> write.path().startsWith(ClockFile.NAME));
        if (restarts) {
            killAllFor(0);
            startAll();
        }
        cluster.skew(1, 0);
        cluster.runMillis(NOTED_MILLIS);
        rebootAll(0);
        assertThat(secondsLeft()).isBetween(530L, 600L);
    }

    @Test
    void aFullDiskKeepsANoteThatIsStillRight() {
        begin(1);
        lock(600);
        cluster.runMillis(NOTED_MILLIS);
        cluster.disk(1).faults().failWrites(write -> write.path().startsWith(ClockFile.NAME));
        cluster.stop(1);
        cluster.runMillis(NOTED_MILLIS);
        rebootAll(0);
        assertThat(secondsLeft()).isBetween(535L, 538L);
    }

    @Test
    void withoutARebootTheWallClockDoesNotCount() {
        begin(1);
        lock(600);
        killAllFor(0);
        cluster.skew(1, HOUR_MILLIS);
        startAll();
        assertThat(secondsLeft()).isBetween(598L, 600L);
    }

    @Test
    void withSeveralReplicasTheStopDoesNotCountAfterAReboot() {
        begin(3);
        lock(600);
        killAllFor(0);
        rebootAllWithTheirNotes();
        assertThat(secondsLeft()).isBetween(596L, 600L);
    }

    /** With several replicas, a power loss may destroy the notes. The wall clocks are an hour ahead at the start. */
    private void rebootAllWithTheirNotes() {
        for (int node : cluster.nodes()) {
            MemoryDisk withNotes = cluster.disk(node).copy(0);
            cluster.crash(node);
            cluster.replaceDisk(node, withNotes);
        }
        rebootAll(HOUR_MILLIS);
    }

    private RingRecord ringOfThreeNodes(int replicas) {
        RingRecord now = cluster.ring();
        return now.withVersion(now.version() + 1)
                .withNodes(replicas, Stream.of(1, 2, 3).map(cluster::member).toList());
    }

    /** The leader stays, so its note from the time of three replicas is still current, but not synced. */
    @Test
    void aRebootCountsOnceAClusterHasShrunkToOneReplica() {
        begin(3);
        cluster.runMillis(5_000);
        lock(600);
        cluster.runMillis(NOTED_MILLIS);
        cluster.apply(ringOfThreeNodes(1));
        cluster.awaitPlacement();
        cluster.runMillis(NOTED_MILLIS);
        rebootAll(0);
        assertThat(secondsLeft()).isBetween(525L, 540L);
    }

    @Test
    void aSingleNodeThatHasBegunToGrowTrustsNoWallClock() {
        begin(1);
        lock(600);
        RingRecord next = ringOfThreeNodes(3);
        for (int node : List.of(2, 3)) {
            cluster.use(node, cluster.file(next));
            cluster.start(node);
            cluster.runMillis(1_000);
            cluster.stallDisk(node, HOUR_MILLIS);
        }
        cluster.apply(next);
        cluster.runMillis(NOTED_MILLIS);
        assertThat(cluster.raft(1).configuration().servers()).hasSize(1);
        rebootAllWithTheirNotes();
        assertThat(secondsLeft()).isBetween(585L, 600L);
    }

    @Test
    void aClusterThatHasNotShrunkToOneReplicaYetTrustsNoWallClock() {
        begin(3);
        lock(600);
        RingRecord next = ringOfThreeNodes(1);
        int heir = next.ring().replicas(0).getFirst();
        int leader = cluster.otherThan(heir);
        cluster.stallDisk(heir, HOUR_MILLIS);
        lead(leader);
        cluster.apply(next);
        cluster.runMillis(NOTED_MILLIS);
        assertThat(cluster.node(leader).ring().orElseThrow().replicas()).isOne();
        assertThat(cluster.raft(leader).configuration().servers()).hasSizeGreaterThan(1);
        rebootAllWithTheirNotes();
        assertThat(secondsLeft()).isBetween(585L, 600L);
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
        old.write(cluster.disk(1), false);
        startAll();
        assertThat(secondsLeft()).isBetween(58L, 60L);
    }

    /** A single node whose log was reverted gives other entries the same index and term. */
    @Test
    void aNoteAboutAnotherEntryEndsNoLock() throws IOException {
        begin(1);
        lock(60);
        cluster.stop(1);
        cluster.runMillis(100);
        ClockFile file = ClockFile.read(cluster.disk(1)).orElseThrow();
        Note noted = file.times().notes().getFirst();
        Position at = noted.position();
        Position other = new Position(at.index(), at.term(), at.stampMillis() + MINUTE_MILLIS);
        List<Note> notes = List.of(new Note(0, other, noted.aheadMillis() + MINUTE_MILLIS));
        new ClockFile(file.taken(), file.clusterId(), 1, new Times(notes, List.of())).write(cluster.disk(1), false);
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

    /** With one replica, each write of the file costs two syncs. */
    @Test
    void aBusyNodeRenewsItsNotesOnlyOnceAMinute() {
        begin(1);
        keepBusy();
        ClockFile file = ClockFile.read(cluster.disk(1)).orElseThrow();
        keepBusy();
        assertThat(ClockFile.read(cluster.disk(1))).contains(file);
        cluster.runMillis(MINUTE_MILLIS);
        assertThat(ClockFile.read(cluster.disk(1)).orElseThrow()).isNotEqualTo(file);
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

    /** The leader loses half a minute while the follower is cut off. Its snapshot hides this from the follower. */
    @Test
    void aNoteFromBeforeTheLeadersSnapshotAddsNoTime() throws IOException {
        begin(3);
        int leader = cluster.ring().ring().replicas(0).getFirst();
        int follower = cluster.otherThan(leader);
        lead(leader);
        keepBusy();
        cluster.isolate(follower);
        cluster.clock(leader).setRate(0.5);
        cluster.runMillis(MINUTE_MILLIS);
        cluster.clock(leader).setRate(1);
        OneThreadCluster.setKeys(cluster.client(leader), 400, _ -> "x".repeat(1_000));
        long lastIndex = cluster.raft(follower).lastIndex();
        cluster.heal();
        cluster.runUntil(() -> cluster.raft(follower).lastIndex() > lastIndex, 10_000, "the snapshot is installed");
        cluster.isolate(follower);
        cluster.runMillis(100);
        assertThat(cluster.raft(follower).logBase().index()).isGreaterThan(lastIndex);
        assertThat(stopMillisInBackup(follower)).isLessThan(5_000);
    }

    private long stopMillisInBackup(int id) throws IOException {
        try (StoppedNode node = MachineSnapshot.read(cluster, id)) {
            PartitionStore store = node.load(0, Long.MAX_VALUE);
            return Math.max(0, node.notedMillis(store, cluster.clock(id)) - store.stateTimeMillis());
        }
    }

    @Test
    void aBackupOfABusyNodeKnowsTheTimeSinceItsKill() throws IOException {
        begin(1);
        keepBusy();
        lock(600);
        killAllAtOnceFor(MINUTE_MILLIS);
        assertThat(stopMillisInBackup(1)).isBetween(59_000L, 60_100L);
    }

    @ParameterizedTest
    @CsvSource({"1, 60", "3, 0"})
    void aBackupCountsARebootOnlyWithOneReplica(int nodes, long seconds) throws IOException {
        begin(nodes);
        lock(600);
        cluster.stop(1);
        cluster.runMillis(MINUTE_MILLIS);
        cluster.moveMachine(1);
        assertThat(Math.round(stopMillisInBackup(1) / 1e4) * 10).isEqualTo(seconds);
    }

    @Test
    void aBackupOfAStoppedNodeKnowsTheTimeOfTheStop() throws IOException {
        begin(1);
        lock(600);
        killAllFor(MINUTE_MILLIS);
        assertThat(stopMillisInBackup(1)).isBetween(60_900L, 61_600L);
    }
}
