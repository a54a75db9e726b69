package io.ringleader.storage.disk;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Creates directories that survive a power loss. */
public final class Directories {
    private Directories() {}

    /**
     * Creates the directory and all missing directories above it, and fsyncs the parent of each directory on the path.
     */
    public static void createDurably(Disk disk, String directory) throws IOException {
        createDurably(disk, List.of(directory));
    }

    /** Like {@link #createDurably(Disk, String)}, but syncs a common parent only once. */
    public static void createDurably(Disk disk, List<String> directories) throws IOException {
        Set<String> parents = new TreeSet<>(Comparator.reverseOrder());
        for (String directory : directories) {
            disk.createDirectories(directory);
            for (String path = directory; !path.isEmpty(); ) {
                path = path.substring(0, Math.max(0, path.lastIndexOf('/')));
                parents.add(path);
            }
        }
        for (String parent : parents) {
            disk.syncDirectory(parent);
        }
    }
}
