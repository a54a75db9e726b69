package io.ringleader.lab.ringletjudge;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/** The steps of one run, as the student reads them. It is synchronized, because a run may never end. */
final class Story {
    private static final int LINES_MAX = 40;
    private static final int QUOTE_MAX_CHARS = 60;

    private final List<String> lines = new ArrayList<>();
    private final Set<Object> told = new HashSet<>();
    private boolean hasRepeats;

    synchronized void tell(String line) {
        lines.add(line);
    }

    void tell(long millis, String line) {
        tell(String.format(Locale.ROOT, "%6.2f s  %s", millis / 1000.0, line));
    }

    /** For events that may repeat hundreds of times, such as retries. */
    void tellOnce(long millis, String line) {
        tellOnce(millis, line, () -> line);
    }

    /** The same, but a repeated event does not cost the time for its line. */
    synchronized void tellOnce(long millis, Object event, Supplier<String> line) {
        if (told.add(event)) {
            tell(millis, line.get());
        } else {
            hasRepeats = true;
        }
    }

    /** Adds a remark to the last line, such as the reply to its command. */
    synchronized void add(String remark) {
        lines.set(lines.size() - 1, lines.getLast() + remark);
    }

    /** Returns the indented lines, each after a line end. A long story loses its middle. */
    @Override
    public synchronized String toString() {
        List<String> shown = new ArrayList<>(lines);
        if (shown.size() > LINES_MAX) {
            shown.subList(LINES_MAX / 2, shown.size() - LINES_MAX / 2).clear();
            shown.add(LINES_MAX / 2, "...");
        }
        String heading = "These steps led there" + (hasRepeats ? " (a step that repeats is shown only once):" : ":");
        return shown.isEmpty() ? "" : "\n" + heading + "\n  " + String.join("\n  ", shown);
    }

    /** Uses Java's escapes, so that a student sees each character. */
    static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.chars().limit(QUOTE_MAX_CHARS).forEach(c -> quoted.append(escape((char) c)));
        return quoted + (text.length() > QUOTE_MAX_CHARS ? "...\" (" + text.length() + " characters)" : "\"");
    }

    private static String escape(char c) {
        return switch (c) {
            case '\r' -> "\\r";
            case '\n' -> "\\n";
            default -> c >= ' ' && c <= '~' ? String.valueOf(c) : String.format("\\u%04x", (int) c);
        };
    }
}
