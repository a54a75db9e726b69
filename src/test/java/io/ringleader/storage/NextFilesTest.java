package io.ringleader.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.KeptBytes;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Directories;
import io.ringleader.storage.snapshot.SnapshotFiles;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with partition 0 of cluster 5 switches to the partitions 0 and 1 of cluster 6. */
class NextFilesTest {
    private static final long SERVER = 0x70001;
    private static final Configuration VOTERS = new Configuration(0, List.of(SERVER));
    private static final NextFiles.Manifest MANIFEST = new NextFiles.Manifest(
            new ClusterFile(6, 2, SERVER, true, new byte[] {2}, 15, Map.of(), ClusterFile.Recovery.NONE),
            2,
            new TreeMap<>(Map.of(0, 10L, 1, 11L)));

    private static MemoryDisk oldNode(long seed, String mounted) throws IOException {
        MemoryDisk disk = new MemoryDisk(seed);
        if (!mounted.isEmpty()) {
            disk.mount(mounted);
        }
        new ClusterFile(5, 1, 1, true, new byte[] {1}).write(disk);
        SnapshotPoint point = new SnapshotPoint(9, 3);
        new SnapshotFiles(disk, NodeLoader.SNAPSHOT_DIRECTORY, 64)
                .create(new SnapshotFiles.SnapshotId(0, point), VOTERS)
                .commit();
        NodeLoader.beginReplicas(disk, Set.of(0), 1, point, new Random(0));
        Directories.createDurably(disk, "trash");
        CheckedText.replace(disk, "trash/flushed", "items\n");
        return disk;
    }

    private static void cut(NextFiles files) throws IOException {
        files.clear();
        for (int partition : MANIFEST.checksums().keySet()) {
            files.create(partition, VOTERS).commit();
        }
        files.markReady(MANIFEST);
    }

    /** Starts the node, and repeats the steps of the command. */
    private static void repartition(MemoryDisk disk, Random random) throws IOException {
        NextFiles files = new NextFiles(disk);
        files.install(random);
        if (ClusterFile.read(disk).orElseThrow().clusterId() == 5) {
            assertThat(NodeLoader.inspect(disk).groups()).containsOnlyKeys(0);
            if (files.confirmReady(6).isEmpty()) {
                cut(files);
            }
            files.choose();
            files.install(random);
        }
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(strings = {"", "wal"})
    void twoCrashesAtAnyWritesLoseNeitherTheNewFilesNorTheOldFiles(String mounted) throws IOException {
        MemoryDisk calm = oldNode(0, mounted);
        long before = calm.changes();
        repartition(calm, new Random(0));
        long changes = calm.changes() - before;
        for (long seed = 0; seed < 3 * changes; seed++) {
            Random random = new Random(seed * 1_000_003);
            MemoryDisk disk = oldNode(seed, mounted);
            Map<String, byte[]> old = disk.paths().stream().collect(Collectors.toMap(path -> path, disk::content));
            crashAfter(1 + seed % changes, disk, random);
            crashAfter(1 + random.nextLong(changes / 2), disk, random);
            repartition(disk, random);
            disk.powerLoss();

            NodeLoader.Seen seen = NodeLoader.inspect(disk);
            assertThat(seen.cluster().clusterId()).as("seed %d", seed).isEqualTo(6);
            assertThat(seen.groups().values())
                    .as("seed %d", seed)
                    .hasSize(2)
                    .containsOnly(new PersistentState(
                            SERVER, new HardState(1, HardState.NOBODY), NextFiles.FIRST, VOTERS, List.of()));
            assertThat(disk.paths()).as("seed %d", seed).noneMatch(path -> path.matches("(trash|next)/.*"));
            old.forEach((path, bytes) -> assertThat(Arrays.equals(disk.content("before-ring-2/" + path), bytes))
                    .as(path)
                    .isTrue());
        }
    }

    private static void crashAfter(long changes, MemoryDisk disk, Random random) throws IOException {
        disk.losePowerAfter(changes);
        try {
            repartition(disk, random);
        } catch (MemoryDisk.PowerLost lost) {
            // the next start continues
        }
        if (random.nextBoolean()) {
            disk.killProcess();
        } else {
            disk.powerLoss();
        }
    }

    @Test
    void aFileInTheTrashCostsTheSwitchOnlyItsRename() throws IOException {
        assertThat(changesOfASwitch(100) - changesOfASwitch(0)).isEqualTo(100);
    }

    private static long changesOfASwitch(int moreFiles) throws IOException {
        MemoryDisk disk = oldNode(0, "");
        for (int i = 0; i < moreFiles; i++) {
            CheckedText.replace(disk, "trash/" + i, "items\n");
        }
        long before = disk.changes();
        repartition(disk, new Random(0));
        return disk.changes() - before;
    }

    @Test
    void aNodeIsReadyOnlyForItsClusterAndWithAllSnapshots() throws IOException {
        MemoryDisk disk = oldNode(0, "");
        NextFiles files = new NextFiles(disk);
        cut(files);
        assertThat(files.confirmReady(6)).isPresent();
        assertThat(files.confirmReady(7)).isEmpty();
        disk.remove("next/1.snap");
        assertThat(files.confirmReady(6)).isEmpty();
    }

    @Test
    void theFormatOfTheManifestNeverChanges() throws IOException {
        MemoryDisk disk = oldNode(0, "");
        cut(new NextFiles(disk));
        KeptBytes.assertKept("manifest of a repartition", disk.content("next/ready"));
    }
}
