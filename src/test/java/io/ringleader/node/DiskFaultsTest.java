package io.ringleader.node;

import static io.ringleader.node.OneThreadCluster.onePartition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.storage.DamagedFiles;
import io.ringleader.verify.sim.DiskFaults.Target;
import io.ringleader.verify.sim.MemoryDisk;
import io.ringleader.verify.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a node handles faults in the table "Disk faults" of docs/verification.md. */
class DiskFaultsTest {
    private static final String OK = "STORED";
    private static final String VALUE = "v".repeat(3_000);
    private static final String REFUSED = "node %d cannot start: ";

    /** Sets key0, key1 and so on, through one node. */
    private static void write(OneThreadCluster cluster, int through, int keys) {
        write(cluster, through, 0, keys);
    }

    private static void write(OneThreadCluster cluster, int through, int from, int to) {
        TextClient client = cluster.client(through);
        for (int i = from; i < to; i++) {
            assertThat(client.ask(TextClient.set("key" + i, 0, i + VALUE))).isEqualTo(OK);
        }
        client.close();
    }

    private static void read(OneThreadCluster cluster, int through, int to) {
        TextClient client = cluster.client(through);
        for (int i = 0; i < to; i++) {
            assertThat(client.value("key" + i)).isEqualTo(i + VALUE);
        }
        client.close();
    }

    private static List<String> segments(MemoryDisk disk) {
        return disk.paths().stream()
                .filter(path -> path.startsWith("wal/") && path.endsWith(".log"))
                .toList();
    }

    private static String newestSegment(MemoryDisk disk) {
        List<String> segments = segments(disk);
        return segments.get(segments.size() - 1);
    }

    private static String snapshot(MemoryDisk disk) {
        return disk.paths().stream()
                .filter(path -> path.endsWith(".snap"))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Checks that the node does not start. Its message must contain these words, which say where the damage is, what
     * the reason is, or what to do.
     */
    private static void requireRefusal(OneThreadCluster cluster, int node, String... words) {
        cluster.mayFail(node);
        assertThat(cluster.start(node)).as("node %d must not start", node).isFalse();
        String refusal = lastNote(cluster);
        assertThat(refusal).contains(String.format(REFUSED, node)).contains(words);
    }

    /** Checks that the node names the damage, sets its data aside, and receives the data again from the other nodes. */
    private static void requireSetAside(OneThreadCluster cluster, int node, String... words) {
        cluster.mayFail(node);
        assertThat(cluster.start(node)).as("node %d must start", node).isTrue();
        assertThat(cluster.toString())
                .contains("node " + node + " has set its files aside: ")
                .contains(words);
        cluster.awaitEqualReplicas();
    }

    /** Returns the last log line but one, because the last line says that the process is killed. */
    private static String lastNote(OneThreadCluster cluster) {
        String[] lines = cluster.toString().split("\n");
        return lines[lines.length - 2];
    }

    @Test
    void aLeaderWhoseSnapshotIsDamagedTakesANewOne() {
        for (boolean unreadable : new boolean[] {false, true}) {
            OneThreadCluster cluster = onePartition(43);
            int leader = cluster.leaderOf(0);
            int behind = cluster.followerOf(0);
            cluster.crash(behind);
            write(cluster, leader, 60);
            cluster.runMillis(1_000);
            MemoryDisk disk = cluster.disk(leader);
            if (unreadable) {
                disk.breakSector(snapshot(disk), 5_000);
            } else {
                disk.flipBit(snapshot(disk), 5_000, 1);
            }
            cluster.start(behind);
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
            OneThreadCluster cluster = onePartition(58);
            int leader = cluster.leaderOf(0);
            int behind = cluster.followerOf(0);
            cluster.crash(behind);
            write(cluster, leader, keys);
            cluster.runMillis(1_000);
            MemoryDisk disk = cluster.disk(leader);
            assertThat(disk.paths().stream().anyMatch(path -> path.endsWith(".snap")))
                    .isEqualTo(keys == 60);
            for (String segment : segments(disk)) {
                for (int offset = 8_000; offset < disk.content(segment).length; offset += 2_000) {
                    disk.flipBit(segment, offset, 1);
                }
            }
            cluster.start(behind);
            cluster.awaitEqualReplicas();
            assertThat(cluster.leaderOf(0)).as("the leader stays").isEqualTo(leader);
            read(cluster, behind, keys);
        }
    }

    @Test
    void aFailedWriteStopsTheNodeWithoutLoss() {
        OneThreadCluster cluster = onePartition(44);
        int leader = cluster.leaderOf(0);
        int other = cluster.followerOf(0);
        write(cluster, other, 5);
        cluster.mayFail(leader);
        cluster.disk(leader).faults().failWrites(access -> access.path().endsWith(".log"));
        write(cluster, other, 5, 6);
        cluster.runMillis(500);
        assertThat(cluster.isUp(leader)).isFalse();
        assertThat(cluster.toString()).contains("loop log of node " + leader + " failed");
        cluster.disk(leader).faults().clear();
        assertThat(cluster.start(leader)).isTrue();
        cluster.awaitEqualReplicas();
        read(cluster, leader, 6);
    }

    @Test
    void aFailedSyncStopsTheNodeAlthoughTheNextOneWouldSucceed() {
        OneThreadCluster cluster = onePartition(45);
        int leader = cluster.leaderOf(0);
        int other = cluster.followerOf(0);
        write(cluster, other, 5);
        cluster.mayFail(leader);
        int[] failures = new int[1];
        cluster.disk(leader).failSyncs(path -> path.endsWith(".log") && failures[0]++ == 0);
        write(cluster, other, 5, 6);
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
        read(cluster, leader, 6);
    }

    @Test
    void aSnapshotThatCannotBeWrittenStopsTheNode() {
        OneThreadCluster cluster = onePartition(46);
        int leader = cluster.leaderOf(0);
        int other = cluster.followerOf(0);
        cluster.mayFail(leader);
        cluster.disk(leader).failSyncs(path -> path.contains(".snap"));
        write(cluster, other, 60);
        cluster.runMillis(500);
        assertThat(cluster.isUp(leader)).isFalse();
        assertThat(cluster.toString()).contains("loop snapshot of node " + leader + " failed");
        cluster.disk(leader).faults().clear();
        assertThat(cluster.start(leader)).isTrue();
        cluster.awaitEqualReplicas();
    }

    @Test
    void aFileThatCannotBeReadAtStartIsNamed() {
        OneThreadCluster cluster = onePartition(47);
        write(cluster, 1, 40);
        int follower = cluster.followerOf(0);
        cluster.kill(follower);
        MemoryDisk disk = cluster.disk(follower);
        for (String path : List.of(newestSegment(disk), snapshot(disk), "wal.newest")) {
            disk.faults().failReads(access -> access.path().equals(path));
            requireRefusal(cluster, follower, "Input/output error", path);
        }
        disk.faults().clear();
        assertThat(cluster.start(follower)).isTrue();
        cluster.awaitEqualReplicas();
    }

    @Test
    void aBitThatFlipsOnTheWayFromTheDiskCostsNothing() {
        OneThreadCluster cluster = onePartition(48);
        write(cluster, 1, 40);
        int follower = cluster.followerOf(0);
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
            OneThreadCluster cluster = onePartition(49);
            int follower = cluster.followerOf(0);
            write(cluster, 1, 40);
            cluster.runMillis(1_000);
            MemoryDisk disk = cluster.disk(follower);
            String file = newestSegment(disk);
            if (elsewhere) {
                disk.faults().misdirectNextSync(file::equals, new Target(snapshot(disk), 1_024));
            } else {
                disk.faults().loseNextSync(file::equals);
            }
            write(cluster, cluster.leaderOf(0), 40, 42);
            assertThat(newestSegment(disk)).as("no new segment meanwhile").isEqualTo(file);
            assertThat(cluster.isUp(follower))
                    .as("the running node notices nothing")
                    .isTrue();
            cluster.kill(follower);
            requireSetAside(
                    cluster,
                    follower,
                    file + ", offset ",
                    "only written once all up to offset",
                    "The write-ahead log is damaged");
            read(cluster, follower, 42);
        }
    }

    @Test
    void theLostEndOfALogIsNotNoticed() {
        OneThreadCluster cluster = onePartition(50);
        int follower = cluster.followerOf(0);
        write(cluster, 1, 5);
        cluster.runMillis(1_000);
        MemoryDisk disk = cluster.disk(follower);
        disk.faults().loseNextSync(newestSegment(disk)::equals);
        write(cluster, cluster.leaderOf(0), 5, 6);
        cluster.kill(follower);
        assertThat(disk.damages()).isNotEmpty();
        assertThat(cluster.start(follower))
                .as("an end that was never written looks the same")
                .isTrue();
        cluster.awaitEqualReplicas();
        read(cluster, follower, 6);
    }

    @Test
    void stalledDisksOfAMajorityAcknowledgeNothing() {
        OneThreadCluster cluster = onePartition(54);
        int leader = cluster.leaderOf(0);
        write(cluster, leader, 5);
        for (int node : cluster.nodes()) {
            if (node != leader) {
                cluster.stallDisk(node, 2_000);
            }
        }
        List<String> answers = new ArrayList<>();
        cluster.client(leader).send(TextClient.set("key5", 0, 5 + VALUE), answers::add);
        read(cluster, leader, 5);
        cluster.runMillis(1_500);
        assertThat(answers).isEmpty();
        cluster.runMillis(1_000);
        assertThat(answers).containsExactly(OK);
        assertThat(cluster.leaderOf(0)).isEqualTo(leader);
        cluster.awaitEqualReplicas();
    }

    @Test
    void anUnannouncedDiskFailureFailsTheRun() {
        OneThreadCluster cluster = onePartition(57);
        int follower = cluster.followerOf(0);
        cluster.kill(follower);
        cluster.disk(follower).remove(newestSegment(cluster.disk(follower)));
        assertThatThrownBy(() -> cluster.start(follower)).hasMessageContaining("given up files that were good");
    }
}
