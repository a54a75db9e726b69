package io.ringleader.process;

import io.ringleader.config.Limits;
import java.io.File;
import java.util.Arrays;
import java.util.Optional;

/** Checks whether the disk has room for the files of a full node. */
final class DiskSize {
    /** The snapshots lie this deep in a data directory. */
    private static final int DEPTH = 3;

    private DiskSize() {}

    /** Returns the free space plus the size of the files in the data directory. */
    static long roomBytes(File directory) {
        return Math.min(directory.getUsableSpace(), Long.MAX_VALUE / 2) + bytesIn(directory, DEPTH);
    }

    private static long bytesIn(File file, int depth) {
        File[] files = depth == 0 ? null : file.listFiles();
        return files == null
                ? file.length()
                : Arrays.stream(files)
                        .mapToLong(each -> bytesIn(each, depth - 1))
                        .sum();
    }

    static Optional<String> warning(File directory, long roomBytes, Limits inForce) {
        if (roomBytes >= inForce.diskBytes()) {
            return Optional.empty();
        }
        return Optional.of("The disk is too small: " + directory + " has room for " + (roomBytes >> 20)
                + " MiB, but this node needs up to " + (((inForce.diskBytes() - 1) >> 20) + 1) + " MiB for "
                + (inForce.memoryBytes() >> 20)
                + " MiB of items and their log. If the disk gets full, writes are refused."
                + " Give the node more room, or lower limits.memory_bytes (-m).");
    }
}
