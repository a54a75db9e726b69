package io.ringleader.lab.faults.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes a table between two comments in docs/failover.md, if requested. */
final class Page {
    private static final Path PAGE = Path.of("docs/failover.md");

    private final boolean writes;

    Page(boolean writes) {
        this.writes = writes;
    }

    /** @param name of the table, as in {@code <!-- name: begin -->} */
    void write(String name, String table) throws IOException {
        if (!writes) {
            return;
        }
        String page = Files.readString(PAGE);
        String begin = "<!-- " + name + ": begin -->\n";
        int from = page.indexOf(begin);
        int to = page.indexOf("<!-- " + name + ": end -->");
        if (from < 0 || to < from) {
            throw new IOException(PAGE + " has no place for the table of " + name + ".");
        }
        Files.writeString(PAGE, page.substring(0, from + begin.length()) + table + page.substring(to));
    }
}
