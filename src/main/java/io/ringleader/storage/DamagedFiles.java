package io.ringleader.storage;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Directories;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Sets damaged files aside, so that the node can start without them. This class moves them, and all files that depend
 * on them, to the directory {@code damaged-<time>} in the data directory. There, the file {@code reason} says what is
 * damaged.
 *
 * <p>If a snapshot is damaged, the node loses one replica. This replica must not vote again, because it has lost
 * entries that it acknowledged. So this class first marks the replica as ended in the log, and then moves the files of
 * the replica. If the log or the file {@code cluster} is damaged, the node loses all replicas. Then this class moves
 * the whole log and all snapshots. If the file {@code cluster} is undamaged, it stays, so that the node still knows its
 * cluster.
 *
 * <p>Files are moved one by one. Until all are moved, the file {@code reason} is called {@code unfinished} or
 * {@code unfinished-replicas}. After a crash, the next start calls {@link #finish}, which moves the remaining files.
 */
public final class DamagedFiles {
    private static final String PREFIX = "damaged-";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss'Z'").withZone(ZoneOffset.UTC);
    private static final String UNFINISHED = "/unfinished";
    /**
     * The file {@code reason} has this name while the snapshots of single replicas are being moved. The directories
     * {@code snapshots/<group>} beside this file say which replicas these are.
     */
    private static final String UNFINISHED_REPLICAS = "/unfinished-replicas";

    private static final String REASON = "/reason";

    private final Disk disk;
    private final FileMoves moves;

    /** @param disk the data directory */
    public DamagedFiles(Disk disk) {
        this.disk = disk;
        moves = new FileMoves(disk, "Files of this node are damaged");
    }

    /** Whether the path belongs to a file that was set aside. */
    public static boolean isSetAside(String path) {
        return path.startsWith(PREFIX);
    }

    /** Whether the path belongs to the file that says why files were set aside. */
    public static boolean isReason(String path) {
        return isSetAside(path)
                && (path.endsWith(REASON) || path.endsWith(UNFINISHED) || path.endsWith(UNFINISHED_REPLICAS));
    }

    /** Returns the time at which files were last set aside, or empty if there are no such files any more. */
    public Optional<Instant> last() throws IOException {
        List<String> all = directories();
        return all.isEmpty() ? Optional.empty() : timeOf(all.getLast());
    }

    /**
     * Returns the path of the newest directory with files that were set aside, for messages. There must be such a
     * directory.
     */
    public String lastDirectory() throws IOException {
        List<String> all = directories();
        return disk.describe(all.getLast());
    }

    /** Whether the file {@code cluster} was set aside. Without this file, the node looks like a new node. */
    public boolean haveCluster() throws IOException {
        for (String directory : directories()) {
            if (disk.exists(directory + "/" + ClusterFile.FILE)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the directories of files that were set aside, from the oldest to the newest. Ignores directories without
     * the file {@code reason}: a crash has interrupted {@link #setAside} there before any file was moved.
     */
    private List<String> directories() throws IOException {
        List<String> directories = new ArrayList<>();
        for (String name : disk.list("")) {
            boolean hasReason = disk.exists(name + REASON)
                    || disk.exists(name + UNFINISHED)
                    || disk.exists(name + UNFINISHED_REPLICAS);
            if (hasReason && timeOf(name).isPresent()) {
                directories.add(name);
            }
        }
        return directories;
    }

    private static Optional<Instant> timeOf(String name) {
        try {
            return isSetAside(name)
                    ? Optional.of(TIME.parse(name.substring(PREFIX.length()), Instant::from))
                    : Optional.empty();
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /**
     * Sets all data of the node aside. No file may be in use.
     *
     * @param reason a text for operators
     * @param saltSource see {@link WriteAheadLog#open}
     * @throws DiskFullException if there is no space. If some files were moved already, {@link #finish} moves the
     *     remaining files at the next start
     */
    public void setAside(Instant now, String reason, RandomGenerator saltSource) throws IOException {
        String directory = PREFIX + TIME.format(now);
        Directories.createDurably(disk, directory);
        CheckedText.replace(disk, directory + UNFINISHED, reason + "\n");
        finish(saltSource);
    }

    /**
     * Marks the replicas of these groups as ended in the log, and sets aside only their snapshots. The log must be
     * undamaged.
     */
    public void setAside(Instant now, String reason, Set<Integer> groups, RandomGenerator saltSource)
            throws IOException {
        String directory = PREFIX + TIME.format(now);
        for (int group : groups) {
            Directories.createDurably(disk, directory + "/" + snapshotsOf(group));
        }
        CheckedText.replace(disk, directory + UNFINISHED_REPLICAS, reason + "\n");
        finish(saltSource);
    }

    /**
     * Moves the remaining files if a crash has interrupted {@link #setAside}. Call this at every start, before any file
     * is read.
     */
    public void finish(RandomGenerator saltSource) throws IOException {
        for (String directory : directories()) {
            if (disk.exists(directory + UNFINISHED)) {
                renameLog(saltSource);
                moveAll(data(), directory, UNFINISHED);
            } else if (disk.exists(directory + UNFINISHED_REPLICAS)) {
                Set<Integer> groups = new TreeSet<>();
                for (String group : disk.list(directory + "/" + NodeLoader.SNAPSHOT_DIRECTORY)) {
                    groups.add(Integer.valueOf(group));
                }
                NodeLoader.endReplicas(disk, groups, saltSource);
                List<String> paths = new ArrayList<>();
                for (int group : groups) {
                    paths.addAll(moves.filesIn(snapshotsOf(group)));
                }
                moveAll(paths, directory, UNFINISHED_REPLICAS);
            } else {
                disk.syncDirectory(
                        directory); // an earlier process may have renamed the file "unfinished" without a sync
            }
        }
    }

    /** Gives the next log another name. Otherwise the other nodes would report that it lacks its earlier records. */
    private void renameLog(RandomGenerator random) throws IOException {
        if (disk.exists(ClusterFile.FILE) && !isClusterDamaged()) {
            ClusterFile file = ClusterFile.read(disk).orElseThrow();
            if (file.founded()) {
                file.withNewLog(random).write(disk);
            }
        }
    }

    private void moveAll(List<String> paths, String directory, String unfinished) throws IOException {
        require(
                isSetAside(directory) && paths.stream().noneMatch(DamagedFiles::isSetAside),
                "files move only into the quarantine");
        moves.moveAside(paths, directory);
        disk.rename(directory + unfinished, directory + REASON);
        disk.syncDirectory(directory);
    }

    private static String snapshotsOf(int group) {
        return NodeLoader.SNAPSHOT_DIRECTORY + "/" + group;
    }

    private List<String> data() throws IOException {
        List<String> paths = new ArrayList<>();
        if (isClusterDamaged()) {
            paths.add(ClusterFile.FILE);
        }
        paths.addAll(moves.logAndSnapshots());
        return paths;
    }

    private boolean isClusterDamaged() throws IOException {
        try {
            return disk.exists(ClusterFile.FILE) && ClusterFile.read(disk).isEmpty();
        } catch (DamagedFileException _) {
            return true;
        }
    }
}
