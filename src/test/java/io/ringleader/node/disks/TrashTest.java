package io.ringleader.node.disks;

import static io.ringleader.node.OneThreadCluster.setKeys;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.DiskFaults;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a single node keeps in its trash, and for how long. StoppedClusterTest reads the trash. */
class TrashTest {
    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
        options.nodes = 1;
        options.replicas = 1;
        options.partitions = 1;
        options.trashMillis = 100_000;
        options.cachePrefixes = List.of("page");
    });
    private final MemoryDisk disk = cluster.disk(1);

    private void fillAndFlush() {
        TextClient client = cluster.client(1);
        setKeys(client, 30, i -> "v".repeat(10_000));
        assertThat(client.ask("flush_all")).isEqualTo("OK");
        cluster.probe(1).takeSnapshot(0);
        cluster.runMillis(200);
    }

    private void fillAndFlushCache(int pages) {
        for (int i = 0; i < pages; i++) {
            cluster.set(1, "page" + i, "v".repeat(10_000));
        }
        assertThat(cluster.client(1).ask("flush_all")).isEqualTo("OK");
        cluster.probe(1).takeSnapshot(0);
        cluster.runMillis(200);
    }

    private List<Boolean> statesAreCaches() {
        return files().stream()
                .filter(path -> path.endsWith(".log"))
                .map(path -> path.endsWith("-cache.log"))
                .toList();
    }

    private List<String> files() {
        return disk.paths().stream().filter(path -> path.startsWith("trash/")).toList();
    }

    private long stat(String name) {
        return Long.parseLong(cluster.stats(1, "stats").get(name));
    }

    @Test
    void snapshotsWithoutAFlushLeaveNothing() {
        setKeys(cluster.client(1), 100, i -> "v".repeat(10_000));
        cluster.runMillis(1_000);

        assertThat(cluster.raft(1).snapshot().index()).isPositive();
        assertThat(files()).isEmpty();
    }

    @Test
    void aFlushedStateStaysForItsTimeWhateverTheWallClockSays() {
        fillAndFlush();
        cluster.skew(1, TimeUnit.DAYS.toMillis(30));
        cluster.runMillis(98_000);
        assertThat(stat("trash_flushed")).isEqualTo(1);
        assertThat(stat("trash_bytes")).isGreaterThan(300_000);

        cluster.runMillis(4_000);
        assertThat(files()).isEmpty();
        assertThat(stat("trash_bytes")).isZero();
    }

    @Test
    void aNodeThatStartsWithTheTrashTurnedOffEmptiesItAndKeepsNothing() {
        fillAndFlush();
        cluster.kill(1);
        cluster.configure(1, cluster.file(cluster.ring(), options -> options.trashMillis = 0));
        cluster.start(1);
        cluster.runMillis(2_000);
        fillAndFlush();

        assertThat(files()).isEmpty();
    }

    @Test
    void oneFailedReadDoesNotCostTheState() {
        disk.faults().failReads(DiskFaults.once(read -> read.path().startsWith("wal/")));
        fillAndFlush();

        assertThat(disk.faults().hits()).isEqualTo(1);
        assertThat(stat("trash_flushed")).isEqualTo(1);
    }

    @Test
    void aPowerCutAtAnyMomentLeavesTheFlushInTheLogOrInTheTrash() {
        for (int change = 1; change <= 30; change++) {
            long before = stat("trash_flushed");
            cluster.set(1, "key", "value");
            assertThat(cluster.client(1).ask("flush_all")).isEqualTo("OK");
            cluster.crashAtChange(1, change);
            cluster.probe(1).takeSnapshot(0);
            cluster.runMillis(200);
            cluster.crash(1);
            cluster.start(1);
            cluster.set(1, "key", "value");
            cluster.probe(1).takeSnapshot(0);
            cluster.runMillis(200);

            assertThat(stat("trash_flushed")).as("change %d", change).isEqualTo(before + 1);
        }
    }

    @Test
    void anOperatorMayDeleteTheFiles() {
        fillAndFlush();
        files().forEach(disk::remove);
        cluster.runMillis(2_000);

        assertThat(stat("trash_bytes")).isZero();
    }

    @Tag("long")
    @Test
    void flushesWithoutEndNeverFillASmallDisk() {
        disk.faults().setCapacityBytes(stat("disk_wanted_bytes") + (8 << 20));
        for (int i = 0; i < 60; i++) {
            fillAndFlush();
        }

        assertThat(stat("trash_flushed")).isBetween(1L, 30L);
        assertThat(disk.usableBytes()).isGreaterThan(stat("disk_wanted_bytes"));
    }

    /** The snapshot loop stands still, so the regular cleaning of the trash cannot help. */
    @Tag("long")
    @Test
    void theLogTakesTheRoomOfTheTrashIfTheDiskIsSuddenlyFull() {
        for (int i = 0; i < 20; i++) {
            fillAndFlush();
        }
        cluster.stallLoop(1, "snapshot", 60_000);
        disk.faults().setCapacityBytes(disk.usedBytes());

        setKeys(cluster.client(1), 200, i -> "v".repeat(10_000));
        assertThat(stat("disk_full")).isZero();
        assertThat(stat("trash_flushed")).isBetween(1L, 19L);
    }

    @Test
    void aFailureInTheTrashDoesNotStopTheNode() {
        disk.faults().failWrites(write -> write.path().startsWith("trash/"));
        fillAndFlush();

        cluster.set(1, "key", "value");
        assertThat(files()).isEmpty();
    }

    @Test
    void onlyTheLastCacheStaysEvenAfterARestart() {
        fillAndFlush();
        fillAndFlushCache(3);
        cluster.kill(1);
        cluster.start(1);
        fillAndFlushCache(3);
        fillAndFlushCache(3);
        assertThat(statesAreCaches()).containsExactly(false, true);

        cluster.runMillis(102_000);
        assertThat(files()).isEmpty();
    }

    @Test
    void oneDurableItemMakesAStateStay() {
        cluster.set(1, "session", "value");
        assertThat(cluster.client(1).ask("flush_all")).isEqualTo("OK");
        fillAndFlushCache(1);
        fillAndFlushCache(1);

        assertThat(statesAreCaches()).containsExactly(false, true);
    }

    @Test
    void aRemovedReplicaIsACacheIfEveryKeyIsEvictable() {
        OneThreadCluster three = OneThreadCluster.running(1, options -> {
            options.partitions = 1;
            options.trashMillis = 100_000;
            options.cachePrefixes = List.of("");
        });
        three.set(1, "page", "value");
        three.apply(1, 1, 2, 3);
        three.runMillis(20_000);

        assertThat(three.nodes().stream().flatMap(node -> three.disk(node).paths().stream()))
                .filteredOn(path -> path.contains("-removed-"))
                .isNotEmpty()
                .allMatch(path -> path.contains("-cache."));
    }

    @Test
    void aCacheGoesBeforeAnOlderStateIfRoomIsShort() {
        fillAndFlush();
        fillAndFlushCache(30);
        disk.faults().setCapacityBytes(disk.usedBytes() + stat("disk_wanted_bytes"));
        cluster.runMillis(10_000);

        assertThat(statesAreCaches()).containsExactly(false);
    }

    @Test
    void theFreeSpaceDoesNotIncludeTheTrash() {
        disk.faults().setCapacityBytes(100 << 20);
        fillAndFlush();
        cluster.runMillis(2_000);

        assertThat(stat("disk_free_bytes")).isEqualTo(disk.usableBytes());
        assertThat(cluster.facts(1).disk().freeBytes()).isEqualTo(disk.usableBytes());
        assertThat(cluster.facts(1).disk().trashBytes()).isGreaterThan(300_000);
    }
}
