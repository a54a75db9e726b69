package io.ringleader.storage.disk;

import java.io.IOException;

/** Creates directories that survive a power loss. */
public final class Directories {
    private Directories() {}

    /**
     * Creates the directory and all missing directories above it, and fsyncs the parent of each directory on the path.
     */
    public static void createDurably(Disk disk, String directory) throws IOException {
        disk.createDirectories(directory);
        String child = directory;
        while (!child.isEmpty()) {
            int slash = child.lastIndexOf('/');
            String parent = slash < 0 ? "" : child.substring(0, slash);
            disk.syncDirectory(parent);
            child = parent;
        }
    }
}
