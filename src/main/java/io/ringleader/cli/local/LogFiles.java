package io.ringleader.cli.local;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * The log files of {@code ringleader local --quiet}. A full file, such as node1.log, is renamed to node1.log.1 and
 * replaces the older file of that name.
 *
 * @param maxBytes the limit of each file
 */
record LogFiles(Path directory, long maxBytes) {
    private static final long MAX_BYTES = 10 << 20;

    /** Returns the log files of the cluster in this directory. */
    static LogFiles in(Path data) {
        return new LogFiles(data.toAbsolutePath().normalize().resolve("logs"), MAX_BYTES);
    }

    /** Appends a line and a line end. Opens the file for each line, so the user may delete it at any time. */
    void append(String name, byte[] line) throws IOException {
        Path file = directory.resolve(name);
        if (!Files.exists(directory)) {
            Files.createDirectory(directory);
        }
        if (Files.exists(file) && Files.size(file) + line.length + 1 > maxBytes) {
            Files.move(file, directory.resolve(name + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            out.write(line);
            out.write('\n');
        }
    }
}
