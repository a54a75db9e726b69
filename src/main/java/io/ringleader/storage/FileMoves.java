package io.ringleader.storage;

import io.ringleader.loop.Reason;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.disk.Directories;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.OtherDeviceException;
import io.ringleader.storage.wal.NewestSegment;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves files of a stopped node within its data directory, durably. After a crash, the caller moves the remaining files.
 *
 * @param occasion why the files move, as the beginning of a message
 */
record FileMoves(Disk disk, String occasion) {
    /** Returns the paths of the files that hold the node's replicas. */
    List<String> logAndSnapshots() throws IOException {
        List<String> paths = new ArrayList<>();
        if (disk.exists(NewestSegment.pathFor(WriteAheadLog.DIRECTORY))) {
            paths.add(NewestSegment.pathFor(WriteAheadLog.DIRECTORY));
        }
        paths.addAll(filesIn(WriteAheadLog.DIRECTORY));
        for (String group : filesIn(NodeLoader.SNAPSHOT_DIRECTORY)) {
            paths.addAll(filesIn(group));
        }
        return paths;
    }

    List<String> filesIn(String directory) throws IOException {
        return disk.list(directory).stream()
                .filter(name -> !name.equals(DataDirectory.LOST_AND_FOUND))
                .map(name -> directory + "/" + name)
                .toList();
    }

    /** Moves each file to the same path below the directory. The caller syncs the moves out of the trash. */
    void moveAside(List<String> paths, String directory) throws IOException {
        Map<String, String> targets = new LinkedHashMap<>();
        paths.forEach(path -> targets.put(path, directory + "/" + path));
        move(targets);
        syncMoves(directory);
    }

    /**
     * Syncs both ends of all moves. Suppose an earlier process has moved the last snapshot of a group, and has ended before
     * its sync: a later power loss would bring this snapshot back, beside a log that does not know the group. The same holds if
     * another program has deleted the snapshot, so this method syncs the directories of all groups.
     */
    private void syncMoves(String directory) throws IOException {
        List<String> parents = new ArrayList<>(List.of(WriteAheadLog.DIRECTORY, NodeLoader.SNAPSHOT_DIRECTORY));
        parents.addAll(filesIn(NodeLoader.SNAPSHOT_DIRECTORY));
        for (String parent : parents) {
            syncBothEnds(parent, directory);
        }
        disk.syncDirectory(directory);
        disk.syncDirectory("");
    }

    void syncBothEnds(String parent, String directory) throws IOException {
        for (String end : List.of(directory + "/" + parent, parent)) {
            if (disk.exists(end)) {
                disk.syncDirectory(end);
            }
        }
    }

    /**
     * Moves each file to its target. The caller then syncs the directories of the targets, and after them those of the sources.
     * No sync follows each rename, because clients wait during a switch, and the trash may have thousands of files.
     */
    void move(Map<String, String> targets) throws IOException {
        Directories.createDurably(
                disk,
                targets.values().stream()
                        .map(NeededFiles::directoryOf)
                        .distinct()
                        .toList());
        for (Map.Entry<String, String> each : targets.entrySet()) {
            try {
                disk.rename(each.getKey(), each.getValue());
            } catch (OtherDeviceException mounted) {
                copy(each.getKey(), each.getValue());
                disk.syncDirectory(NeededFiles.directoryOf(each.getValue()));
                disk.delete(each.getKey());
            }
        }
    }

    /** Copies a file from a disk of its own, such as a disk for the log. A crash may have left a part of the copy. */
    private void copy(String path, String copy) throws IOException {
        try {
            if (disk.exists(copy)) {
                disk.delete(copy);
            }
            disk.link(path, copy);
        } catch (IOException e) {
            throw new DataDirectoryException(
                    occasion + ", and " + disk.describe(path) + " cannot be copied from its own disk to "
                            + disk.describe(copy) + ": " + Reason.of(e) + ". Make room there"
                            + (DamagedFiles.isSetAside(copy)
                                    ? ", or move all files of " + disk.describe(NeededFiles.directoryOf(path))
                                            + " to a safe place"
                                    : "")
                            + ". Then start the node again.",
                    e);
        }
    }
}
