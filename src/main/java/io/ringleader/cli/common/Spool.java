package io.ringleader.cli.common;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A temporary file for a list of keys, or for a backup on its way through a pipe. A pipe alone is not enough:
 * {@code backup} discards a part of its output if a node dies, and {@code restore} verifies a whole backup before it
 * stores the first item.
 */
public final class Spool {
    private Spool() {}

    /**
     * Opens a private file in {@code $TMPDIR}. The file has no name, so it disappears even if the process is killed.
     */
    public static FileChannel open() throws IOException {
        return FileChannel.open(
                Files.createTempFile(directory(), "ringleader", ".backup"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Reads the file from its beginning. Do not close the stream, because that would close the file. */
    public static InputStream read(FileChannel spool) throws IOException {
        return new BufferedInputStream(Channels.newInputStream(spool.position(0)), 1 << 20);
    }

    /** Returns a sentence for the message about a failure. */
    public static String advice() {
        return "A backup in a pipe needs a temporary copy in " + directory() + "; TMPDIR chooses another directory.";
    }

    /** Returns the directory for temporary files. */
    public static Path directory() {
        String chosen = System.getenv().getOrDefault("TMPDIR", "");
        return Path.of(chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen);
    }
}
