package io.ringleader.storage;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.disk.Directories;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotReader;
import io.ringleader.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The directory {@code next}, in which a node prepares its replicas for the cluster after a repartition. It has a snapshot for each
 * replica, usually a {@code Stub}, and a {@link Manifest}. The name of the manifest says how far the node has come:
 *
 * <pre>
 * next/ready     all snapshots are durable. The node still starts as a member of the closed cluster
 * next/chosen    the next start moves the old files to before-ring-N
 * next/install   the old files have moved. The next start moves the snapshots into place, and creates the log
 * </pre>
 */
public final class NextFiles {
    /** Each new replica begins as if the leader of term 1 had written one entry. */
    public static final SnapshotPoint FIRST = new SnapshotPoint(1, 1);

    private static final String DIRECTORY = "next";
    private static final String READY = DIRECTORY + "/ready";
    private static final String CHOSEN = DIRECTORY + "/chosen";
    private static final String INSTALL = DIRECTORY + "/install";
    private static final String OLD = "before-ring-";
    private static final int BLOCK_BYTES = 64 << 10;
    private static final Pattern LINES =
            Pattern.compile("ringleader next, format 1\ncluster (-?\\d+)\npartitions (\\d+)\nserver (\\d+)\n"
                    + "ring (\\d+) (\\S+)\nversion (\\d+)\n((?:replica \\d+ \\d+\n)*+)");

    /**
     * @param cluster becomes the file {@code cluster}
     * @param checksums by partition: a checksum of its snapshot
     */
    public record Manifest(ClusterFile cluster, long ringVersion, SortedMap<Integer, Long> checksums) {}

    private final Disk disk;
    private final FileMoves moves;

    /** @param disk the data directory */
    public NextFiles(Disk disk) {
        this.disk = disk;
        moves = new FileMoves(disk, "This node switches to new partitions");
    }

    // ---- while the node runs

    /** Deletes what an earlier attempt has written. */
    public void clear() throws IOException {
        if (disk.exists(DIRECTORY)) {
            withdraw(); // first, so that no manifest outlives its snapshots
            for (String path : moves.filesIn(DIRECTORY)) {
                disk.delete(path);
            }
        }
    }

    /** Deletes the manifest durably, so that the node switches only after another cut. The directory must exist. */
    public void withdraw() throws IOException {
        require(!isSwitching(), "chosen snapshots stay");
        if (disk.exists(READY)) {
            disk.delete(READY);
        }
        disk.syncDirectory(DIRECTORY);
    }

    /** Returns the partitions whose snapshots are ready for a switch. */
    public Set<Integer> readyPartitions() throws IOException {
        return readReady().map(manifest -> manifest.checksums.keySet()).orElse(Set.of());
    }

    public SnapshotReader open(int partition) throws IOException {
        String path = pathOf(partition);
        return new SnapshotReader(
                new SnapshotFiles.SnapshotId(partition, FIRST), disk.openToRead(path), disk.describe(path));
    }

    public SnapshotWriter create(int partition, Configuration voters) throws IOException {
        String path = pathOf(partition);
        return new SnapshotWriter(
                disk,
                new SnapshotFiles.SnapshotId(partition, FIRST),
                path,
                path + Disk.TEMPORARY_SUFFIX,
                BLOCK_BYTES,
                voters);
    }

    private static String pathOf(int partition) {
        return DIRECTORY + "/" + partition + ".snap";
    }

    /** Called when all snapshots are committed. */
    public void markReady(Manifest manifest) throws IOException {
        ClusterFile cluster = manifest.cluster;
        StringBuilder text = new StringBuilder(
                "ringleader next, format 1\ncluster " + cluster.clusterId() + "\npartitions " + cluster.partitions()
                        + "\nserver " + cluster.foundingServer() + "\nring " + manifest.ringVersion + " "
                        + Base64.getEncoder().encodeToString(cluster.ring())
                        + "\nversion " + cluster.version() + "\n");
        manifest.checksums.forEach((partition, sum) -> text.append("replica " + partition + " " + sum + "\n"));
        Directories.createDurably(disk, DIRECTORY);
        CheckedText.replace(disk, READY, text.toString());
    }

    /** Returns the manifest if the node can switch to this cluster, even after a power loss. */
    public Optional<Manifest> confirmReady(long clusterId) throws IOException {
        Optional<Manifest> found = readReady();
        if (found.isEmpty() || found.get().cluster.clusterId() != clusterId) {
            return Optional.empty();
        }
        for (int partition : found.get().checksums.keySet()) {
            if (!disk.exists(pathOf(partition))) {
                return Optional.empty();
            }
        }
        disk.syncDirectory(DIRECTORY); // an earlier process may have ended before this sync
        return found;
    }

    /** Returns the id of the cluster for which the node has cut its replicas; 0 if there is none. */
    public long readyClusterId() throws IOException {
        return readReady().map(manifest -> manifest.cluster.clusterId()).orElse(0L);
    }

    private Optional<Manifest> readReady() throws IOException {
        return disk.exists(READY) ? read(READY) : Optional.empty();
    }

    /** From now on, the node starts as a member of the next cluster. */
    public void choose() throws IOException {
        advance(READY, CHOSEN);
    }

    private void advance(String from, String to) throws IOException {
        disk.rename(from, to);
        disk.syncDirectory(DIRECTORY);
    }

    public boolean isSwitching() throws IOException {
        return disk.exists(CHOSEN) || disk.exists(INSTALL);
    }

    /** Returns the name of the directory with the files from before the repartition that has made this ring. */
    public static String oldDirectory(long ringVersion) {
        return OLD + ringVersion;
    }

    /** Returns the names of the directories with the files from before repartitions. */
    public List<String> oldDirectories() throws IOException {
        return disk.list("").stream().filter(NextFiles::isOldDirectory).toList();
    }

    public static boolean isOldDirectory(String name) {
        return name.matches(OLD + "\\d+");
    }

    private Optional<Manifest> read(String path) throws IOException {
        return CheckedText.read(disk, path, LINES).map(lines -> {
            SortedMap<Integer, Long> checksums = new TreeMap<>();
            lines.group(7)
                    .lines()
                    .map(line -> line.split(" "))
                    .forEach(words -> checksums.put(Integer.valueOf(words[1]), Long.valueOf(words[2])));
            ClusterFile cluster = new ClusterFile(
                    Long.parseLong(lines.group(1)),
                    Integer.parseInt(lines.group(2)),
                    Long.parseLong(lines.group(3)),
                    true,
                    Base64.getDecoder().decode(lines.group(5)),
                    Integer.parseInt(lines.group(6)),
                    Map.of(),
                    ClusterFile.Recovery.NONE);
            return new Manifest(cluster, Long.parseLong(lines.group(4)), checksums);
        });
    }

    // ---- at a start

    /** Returns the file {@code cluster} as it will be after {@link #install}. */
    public Optional<ClusterFile> clusterAtStart() throws IOException {
        return isSwitching() ? Optional.of(readChosen().cluster) : ClusterFile.read(disk);
    }

    private Manifest readChosen() throws IOException {
        String path = disk.exists(INSTALL) ? INSTALL : CHOSEN;
        return read(path)
                .orElseThrow(() -> new DataDirectoryException("The file " + disk.describe(path)
                        + " is damaged, so this node cannot finish its repartition."
                        + " Move its data directory away, keep it, and start the node with an empty directory."));
    }

    /** Finishes a switch. Call this at every start, before any file is read. After a crash, it repeats its last step. */
    public void install(RandomGenerator saltSource) throws IOException {
        if (!disk.exists(DIRECTORY)) {
            return;
        }
        syncGroups(); // first, because the next sync makes the other end of each move durable
        disk.syncDirectory(DIRECTORY); // an earlier process may have renamed or deleted the manifest without a sync
        if (isSwitching()) {
            Manifest manifest = readChosen();
            if (!disk.exists(INSTALL)) {
                moveOldFiles(oldDirectory(manifest.ringVersion));
                advance(CHOSEN, INSTALL);
            }
            manifest.cluster.write(disk);
            moveSnapshots(manifest.checksums.keySet());
            NodeLoader.beginReplicas(
                    disk, manifest.checksums.keySet(), manifest.cluster.foundingServer(), FIRST, saltSource);
            disk.delete(INSTALL);
            disk.syncDirectory(DIRECTORY);
        }
    }

    private void syncGroups() throws IOException {
        if (disk.exists(INSTALL)) {
            for (String group : moves.filesIn(NodeLoader.SNAPSHOT_DIRECTORY)) {
                disk.syncDirectory(group);
            }
        }
    }

    /** Makes a data directory of the old files, in which stubs find their parents, and which {@code backup --data} can read. */
    private void moveOldFiles(String old) throws IOException {
        Directories.createDurably(disk, old);
        for (String name : List.of(DataDirectory.IDENTITY_FILE, ClusterFile.FILE)) {
            Optional<String> text = disk.exists(name) ? CheckedText.read(disk, name) : Optional.empty();
            if (text.isPresent()) {
                CheckedText.replace(disk, old + "/" + name, text.get());
            }
        }
        List<String> paths = moves.logAndSnapshots();
        paths.addAll(moves.filesIn(DataDirectory.TRASH));
        moves.moveAside(paths, old);
        moves.syncBothEnds(DataDirectory.TRASH, old);
    }

    private void moveSnapshots(Set<Integer> partitions) throws IOException {
        Map<String, String> targets = new TreeMap<>();
        for (int partition : partitions) {
            if (disk.exists(pathOf(partition))) {
                targets.put(
                        pathOf(partition),
                        SnapshotFiles.pathOf(
                                NodeLoader.SNAPSHOT_DIRECTORY, new SnapshotFiles.SnapshotId(partition, FIRST)));
            }
        }
        moves.move(targets);
        syncGroups();
        disk.syncDirectory(DIRECTORY);
    }
}
