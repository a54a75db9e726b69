package io.ringleader.node.disks;

import static io.ringleader.node.OneThreadCluster.onePartition;
import static io.ringleader.storage.Storage.newestSegment;
import static io.ringleader.storage.Storage.paths;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.DiskFaults.Target;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.storage.DamagedFiles;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a node handles faults in the table "Disk faults" of docs/verification.md. */
class DiskFaultsTest {
    private static final String OK = "STORED";
    private static final String VALUE = "v".repeat(3_000);
    private static final String REFUSED = "node %d cannot start: ";

    private OneThreadCluster cluster;
    private int leader;
    private int follower;

    /** Starts a cluster with one partition, and notes which node leads now. */
    private void start(long seed) {
        cluster = onePartition(seed);
        leader = cluster.leaderOf(0);
        follower = cluster.followerOf(0);
    }

    /** Sets key0, key1 and so on, through one node. */
    private void write(int through, int keys) {
        write(through, 0, keys);
    }

    private void write(int through, int from, int to) {
        TextClient client = cluster.client(through);
        for (int i = from; i < to; i++) {
            assertThat(client.ask(TextClient.set("key" + i, 0, i + VALUE))).isEqualTo(OK);
        }
        client.close();
    }

    private void read(int through, int to) {
        TextClient client = cluster.client(through);
        for (int i = 0; i < to; i++) {
            assertThat(client.value("key" + i)).isEqualTo(i + VALUE);
        }
        client.close();
    }

    private static String snapshot(MemoryDisk disk) {
        return paths(disk, ".*\\.snap").get(0);
    }

    /**
     * Checks that the node does not start. Its message must contain these words, which say where the damage is, what
     * the reason is, or what to do.
     */
    private void requireRefusal(int node, String... words) {
        assertThat(cluster.startDamaged(node))
                .as("node %d must not start", node)
                .isFalse();
        String refusal = lastNote();
        assertThat(refusal).contains(String.format(REFUSED, node)).contains(words);
    }

    /** Checks that the node names the damage, sets its data aside, and receives the data again from the other nodes. */
    private void requireSetAside(int node, String... words) {
        assertThat(cluster.startDamaged(node)).as("node %d must start", node).isTrue();
        assertThat(cluster.toString())
                .contains("node " + node + " has set its files aside: ")
                .contains(words);
        cluster.awaitEqualReplicas();
    }

    /** Returns the last log line but one, because the last line says that the process is killed. */
    private String lastNote() {
        String[] lines = cluster.toString().split("\n");
        return lines[lines.length - 2];
    }

    @Test
    void aLeaderWhoseSnapshotIsDamagedTakesANewOne() {
        for (boolean unreadable : new boolean[] {false, true}) {
            start(43);
            cluster.crash(follower);
            write(leader, 60);
            cluster.runMillis(1_000);
            MemoryDisk disk = cluster.disk(leader);
            if (unreadable) {
                disk.breakSector(snapshot(disk), 5_000);
            } else {
                disk.flipBit(snapshot(disk), 5_000, 1);
            }
            cluster.start(follower);
            cluster.awaitEqualReplicas();
            assertThat(cluster.leaderOf(0)).as("the leader stays").isEqualTo(leader);
            assertThat(disk.damages()).as("the damaged file is gone").isEmpty();
            cluster.crash(leader);
            assertThat(cluster.start(leader)).isTrue();
        }
    }

    @Test
    void aLeaderWhoseLogIsDamagedSendsASnapshotInsteadOfOldEntries() {
        for (int keys : new int[] {15, 60}) {
            start(58);
            cluster.crash(follower);
            write(leader, keys);
            cluster.runMillis(1_000);
            MemoryDisk disk = cluster.disk(leader);
            assertThat(disk.paths().stream().anyMatch(path -> path.endsWith(".snap")))
                    .isEqualTo(keys == 60);
            for (String segment : paths(disk, "wal/.*\\.log")) {
                for (int offset = 8_000; offset < disk.content(segment).length; offset += 2_000) {
                    disk.flipBit(segment, offset, 1);
                }
            }
            cluster.start(follower);
            cluster.awaitEqualReplicas();
            assertThat(cluster.leaderOf(0)).as("the leader stays").isEqualTo(leader);
            read(follower, keys);
        }
    }

    @Test
    void aFailedWriteStopsTheNodeWithoutLoss() {
        start(44);
        write(follower, 5);
        cluster.mayFail(leader);
        cluster.disk(leader).faults().failWrites(access -> access.path().endsWith(".log"));
        write(follower, 5, 6);
        cluster.runMillis(500);
        assertThat(cluster.isUp(leader)).isFalse();
        assertThat(cluster.toString()).contains("loop log of node " + leader + " failed");
        cluster.disk(leader).faults().clear();
        assertThat(cluster.start(leader)).isTrue();
        cluster.awaitEqualReplicas();
        read(leader, 6);
    }

    @Test
    void aFailedSyncStopsTheNodeAlthoughTheNextOneWouldSucceed() {
        start(45);
        write(follower, 5);
        cluster.mayFail(leader);
        int[] failures = new int[1];
        cluster.disk(leader).faults().failSyncs(path -> path.endsWith(".log") && failures[0]++ == 0);
        write(follower, 5, 6);
        cluster.runMillis(500);
        assertThat(cluster.isUp(leader)).isFalse();
        assertThat(failures[0]).as("the failed sync is not repeated").isEqualTo(1);
        assertThat(cluster.start(leader)).isTrue();
        cluster.awaitEqualReplicas();
        cluster.crash(leader);
        assertThat(cluster.start(leader))
                .as("the data that the restart has read is durable")
                .isTrue();
        cluster.awaitEqualReplicas();
        read(leader, 6);
    }

    @Test
    void aSnapshotThatCannotBeWrittenStopsTheNode() {
        start(46);
        cluster.mayFail(leader);
        cluster.disk(leader).faults().failSyncs(path -> path.contains(".snap"));
        write(follower, 60);
        cluster.runMillis(500);
        assertThat(cluster.isUp(leader)).isFalse();
        assertThat(cluster.toString()).contains("loop snapshot of node " + leader + " failed");
        cluster.disk(leader).faults().clear();
        assertThat(cluster.start(leader)).isTrue();
        cluster.awaitEqualReplicas();
    }

    @Test
    void aFileThatCannotBeReadAtStartIsNamed() {
        start(47);
        write(1, 40);
        follower = cluster.followerOf(0);
        cluster.kill(follower);
        MemoryDisk disk = cluster.disk(follower);
        for (String path : List.of(newestSegment(disk), snapshot(disk), "wal.newest")) {
            disk.faults().failReads(access -> access.path().equals(path));
            requireRefusal(follower, "Input/output error", path);
        }
        disk.faults().clear();
        assertThat(cluster.start(follower)).isTrue();
        cluster.awaitEqualReplicas();
    }

    @Test
    void aBitThatFlipsOnTheWayFromTheDiskCostsNothing() {
        start(48);
        write(1, 40);
        follower = cluster.followerOf(0);
        cluster.kill(follower);
        MemoryDisk disk = cluster.disk(follower);
        int end = disk.content(newestSegment(disk)).length;
        List<String> places = new ArrayList<>(List.of(snapshot(disk), "wal.newest", newestSegment(disk)));
        for (String path : places) {
            int at = path.endsWith(".snap") ? 3_000 : path.endsWith(".log") ? 5_000 : 50;
            assertThat(at).isLessThan(end);
            disk.faults().flipInNextRead(path, at, 2);
            long hits = disk.faults().hits();
            assertThat(cluster.start(follower)).isTrue();
            assertThat(disk.faults().hits()).isEqualTo(hits + 1);
            assertThat(disk.paths()).noneMatch(DamagedFiles::isSetAside);
            cluster.kill(follower);
        }
        assertThat(cluster.start(follower)).isTrue();
        cluster.awaitEqualReplicas();
    }

    @Test
    void aLostWriteToTheLogIsFoundAtTheNextStart() {
        for (boolean elsewhere : new boolean[] {false, true}) {
            start(49);
            write(1, 40);
            cluster.runMillis(1_000);
            MemoryDisk disk = cluster.disk(follower);
            String file = newestSegment(disk);
            if (elsewhere) {
                disk.faults().misdirectNextSync(file::equals, new Target(snapshot(disk), 1_024));
            } else {
                disk.faults().loseNextSync(file::equals);
            }
            write(cluster.leaderOf(0), 40, 42);
            assertThat(newestSegment(disk)).as("no new segment meanwhile").isEqualTo(file);
            assertThat(cluster.isUp(follower))
                    .as("the running node notices nothing")
                    .isTrue();
            cluster.kill(follower);
            requireSetAside(
                    follower,
                    file + ", offset ",
                    "only written once all up to offset",
                    "The write-ahead log is damaged");
            read(follower, 42);
        }
    }

    @Test
    void theLostEndOfALogIsNotNoticed() {
        start(50);
        write(1, 5);
        cluster.runMillis(1_000);
        MemoryDisk disk = cluster.disk(follower);
        disk.faults().loseNextSync(newestSegment(disk)::equals);
        write(cluster.leaderOf(0), 5, 6);
        cluster.kill(follower);
        assertThat(disk.damages()).isNotEmpty();
        assertThat(cluster.start(follower))
                .as("an end that was never written looks the same")
                .isTrue();
        cluster.awaitEqualReplicas();
        read(follower, 6);
    }

    @Test
    void stalledDisksOfAMajorityAcknowledgeNothing() {
        start(54);
        write(leader, 5);
        for (int node : cluster.nodes()) {
            if (node != leader) {
                cluster.stallDisk(node, 2_000);
            }
        }
        List<String> answers = new ArrayList<>();
        cluster.client(leader).send(TextClient.set("key5", 0, 5 + VALUE), answers::add);
        read(leader, 5);
        cluster.runMillis(1_500);
        assertThat(answers).isEmpty();
        cluster.runMillis(1_000);
        assertThat(answers).containsExactly(OK);
        assertThat(cluster.leaderOf(0)).isEqualTo(leader);
        cluster.awaitEqualReplicas();
    }

    @Test
    void anUnannouncedDiskFailureFailsTheRun() {
        start(57);
        cluster.kill(follower);
        cluster.disk(follower).remove(newestSegment(cluster.disk(follower)));
        assertThatThrownBy(() -> cluster.start(follower)).hasMessageContaining("given up files that were good");
    }
}
