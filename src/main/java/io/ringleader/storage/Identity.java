package io.ringleader.storage;

import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.OtherReleaseException;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The node that owns a data directory. It is stored in a {@link CheckedText}:
 *
 * <pre>
 * ringleader data directory, format 1
 * cluster NAME
 * node NUMBER
 * incarnation NUMBER
 * crc32c EIGHT HEX DIGITS OF ALL LINES BEFORE
 * </pre>
 *
 * @param cluster name of the cluster
 * @param node id of the node
 * @param incarnation the number of the last start of the node, see {@link DataDirectory#nextIncarnation}
 */
record Identity(String cluster, int node, long incarnation) {
    private static final Pattern LINES = Pattern.compile("ringleader data directory, format 1\\n"
            + "cluster ([^\\n]+)\\nnode (\\d{1,9})\\nincarnation (\\d{1,18})\\n");

    /**
     * Replaces the file, durably. If the file exists, this usually works even on a full disk. So the node can start,
     * and then delete old files.
     */
    void write(Disk disk, String path) throws IOException {
        CheckedText.replaceOrOverwrite(
                disk,
                path,
                "ringleader data directory, format 1\ncluster " + cluster + "\nnode " + node + "\nincarnation "
                        + incarnation + "\n");
    }

    /**
     * Reads the file. Returns empty if the file is damaged.
     *
     * @throws OtherReleaseException if the file has another format
     */
    static Optional<Identity> read(Disk disk, String path) throws IOException {
        return CheckedText.read(disk, path, LINES)
                .map(lines ->
                        new Identity(lines.group(1), Integer.parseInt(lines.group(2)), Long.parseLong(lines.group(3))));
    }
}
