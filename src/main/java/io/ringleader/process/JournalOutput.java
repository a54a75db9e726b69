package io.ringleader.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Begins each line of a warning or an error with its priority, see sd-daemon(3). The journal of systemd removes this
 * prefix, and gives all other lines the priority "info".
 */
final class JournalOutput extends FilterOutputStream {
    /** Finds the level in both formats of the log. JSON escapes the quotes in a message, so no message matches. */
    private static final Pattern LEVEL = Pattern.compile("(?:\\d\\S* |\\{.*?\"level\":\")(WARN|ERROR)");

    private static final Pattern LINE_START = Pattern.compile("^", Pattern.MULTILINE | Pattern.UNIX_LINES);

    JournalOutput(OutputStream journal) {
        super(journal);
    }

    /**
     * Returns whether the output leads to the journal. The variable alone proves nothing, because a node inherits it
     * even if a script redirects the log to a file.
     *
     * @param journalStream the variable JOURNAL_STREAM of systemd.exec(5); null if it is not set
     */
    static boolean isJournal(Path output, String journalStream) {
        try {
            return journalStream != null
                    && journalStream.equals(
                            Files.getAttribute(output, "unix:dev") + ":" + Files.getAttribute(output, "unix:ino"));
        } catch (IOException unknown) {
            return false;
        }
    }

    /** The logger writes each event with one call, including its stack trace. */
    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
        String event = new String(from, offset, length, ISO_8859_1); // keeps the bytes of any encoding
        Matcher level = LEVEL.matcher(event);
        if (level.lookingAt()) {
            event = LINE_START.matcher(event).replaceAll(level.group(1).equals("WARN") ? "<4>" : "<3>");
        }
        out.write(event.getBytes(ISO_8859_1));
    }
}
