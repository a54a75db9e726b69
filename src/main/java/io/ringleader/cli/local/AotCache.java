package io.ringleader.cli.local;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Names the ahead-of-time cache (JEP 483) of a jar, as {@code bin/ringleader} does. Java 25.0.3 accepts the cache of another jar, and
 * then runs the classes of that jar. So the name of a cache has the checksum of its jar.
 */
public final class AotCache {
    private static final String FLAG = "-XX:AOTCache=";

    private AotCache() {}

    /** Returns the place of the cache for the present content of this jar. The cache may be missing. */
    public static Path of(Path jar) throws IOException {
        return jar.toAbsolutePath().resolveSibling("ringleader-" + cksum(jar).split(" ")[0] + ".aot");
    }

    /** Renames a new cache to its place. The launcher uses the cache only while it has the checksum that this method writes. */
    public static void install(Path made, Path cache) throws IOException {
        Files.writeString(Path.of(cache + ".sum"), cksum(made));
        Files.move(made, cache, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The launcher needs a checksum that each system has, and Java lacks the CRC of POSIX. */
    private static String cksum(Path file) throws IOException {
        Process cksum = new ProcessBuilder("cksum").redirectInput(file.toFile()).start();
        try (InputStream output = cksum.getInputStream()) {
            String line = new String(output.readAllBytes(), US_ASCII);
            if (!line.matches("(?s)\\d+ .*")) {
                throw new IOException("cksum cannot read " + file);
            }
            return line;
        }
    }

    /** Returns the flags for a new process, without a cache that belongs to an earlier content of the jar. */
    static List<String> withoutStale(List<String> flags, Path jar) {
        return flags.stream()
                .filter(flag -> !flag.startsWith(FLAG) || belongsTo(jar, Path.of(flag.substring(FLAG.length()))))
                .toList();
    }

    private static boolean belongsTo(Path jar, Path cache) {
        try {
            return Files.isSameFile(cache, of(jar));
        } catch (IOException _) {
            return false;
        }
    }

    /** Deletes the caches of earlier jars beside this cache. */
    static void deleteOthers(Path cache) throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(cache.getParent(), "ringleader-*.aot*")) {
            for (Path each : all) {
                if (!each.toString().startsWith(cache.toString())) {
                    Files.deleteIfExists(each);
                }
            }
        }
    }
}
