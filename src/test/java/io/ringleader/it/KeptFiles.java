package io.ringleader.it;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files that earlier releases have written. {@code make release-files} creates them. */
public final class KeptFiles {
    private static final Path RELEASES = Path.of("src/test/resources/releases");

    /** What commit 6e06ac9 has written. */
    public static final Path FIRST = RELEASES.resolve("6e06ac9");

    /**
     * Has two data directories of a single node that went from two to four partitions, with 100 items. The node of {@code data}
     * was killed while it had only stubs. The node of {@code flushed} has put its stubs into the trash after a {@code flush_all}.
     */
    static final Path STUBS = RELEASES.resolve("10d76508/stubs.zip");

    /** Has the {@link #cluster} of release 1.2.0, whose partitions are closed for a repartition to eight partitions. */
    static final Path CLOSED = RELEASES.resolve("04735056/closed.zip");

    /** Has the {@link #unfinished} cluster of release 1.2.0 a little later, when only node 1 has switched. */
    static final Path SWITCHING = RELEASES.resolve("04735056/switching.zip");

    private KeptFiles() {}

    /**
     * Returns an archive of three nodes: their data, their configuration, and the {@link EarlierItems}. The nodes know
     * each other by the ports {@link Ports#EARLIER_PEERS}.
     */
    static Path cluster(String commit) {
        return RELEASES.resolve(commit).resolve("cluster.zip");
    }

    /**
     * Returns an archive of the {@link #cluster} after a repartition to eight partitions with partition keys. A transaction
     * with the name <code>order:{17}</code> has then set <code>cart:{17}</code>. Releases before 1.0.0 have none.
     */
    static Path repartitioned(String commit) {
        return RELEASES.resolve(commit).resolve("repartitioned.zip");
    }

    /**
     * Returns an archive of the {@link #cluster} in a repartition to eight partitions. All nodes have cut their replicas, but no
     * node has switched. Releases before 1.2.0 have none.
     */
    static Path unfinished(String commit) {
        return RELEASES.resolve(commit).resolve("unfinished.zip");
    }

    /**
     * Returns an archive with {@code data} and {@code kept.backup} of a single node that was killed. The node has
     * evicted items with the prefix {@code page:}, and has reused the file of a segment. Releases before 0.4.0 have none.
     */
    public static Path cache(String commit) {
        return RELEASES.resolve(commit).resolve("cache.zip");
    }

    /**
     * Returns an archive with {@code data} of a single node. Its trash has ten flushed items, and {@code apply} has
     * protected the item {@code page:session:1}. Releases before 0.5.0 have none.
     */
    public static Path trash(String commit) {
        return RELEASES.resolve(commit).resolve("trash.zip");
    }

    /**
     * Returns an archive for each release. It has {@code data}, the directory of a single node of the cluster "kept",
     * and {@code kept.backup}, a backup of the same items.
     */
    public static List<Path> ofAllReleases() throws IOException {
        try (Stream<Path> archives = Files.list(RELEASES)) {
            return archives.filter(Files::isRegularFile).sorted().toList();
        }
    }

    public static void unpack(Path archive, Path directory) throws IOException {
        try (InputStream in = Files.newInputStream(archive);
                ZipInputStream files = new ZipInputStream(in)) {
            for (ZipEntry entry = files.getNextEntry(); entry != null; entry = files.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(files, file);
                }
            }
        }
    }
}
