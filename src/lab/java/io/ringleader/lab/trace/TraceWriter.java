package io.ringleader.lab.trace;

import static java.util.Map.entry;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes a trace: a line that names the format, and a line for each event. All text is printable ASCII. Other
 * characters, for example in the keys of clients, are escaped; see src/lab/checks.md. Stateless; any thread.
 */
public final class TraceWriter {
    static final String FIRST_LINE = "ringleader-trace 1";
    private static final int TIME_WIDTH = 14;

    /** For each type of event, its name in a line. */
    static final Map<Class<?>, String> WORDS = Map.ofEntries(
            entry(TraceEvent.Run.class, "run"),
            entry(TraceEvent.Life.class, "life"),
            entry(TraceEvent.Loaded.class, "recover"),
            entry(TraceEvent.RoleChanged.class, "role"),
            entry(TraceEvent.TermChanged.class, "term"),
            entry(TraceEvent.Sent.class, "send"),
            entry(TraceEvent.Delivered.class, "deliver"),
            entry(TraceEvent.Dropped.class, "drop"),
            entry(TraceEvent.Synced.class, "sync"),
            entry(TraceEvent.Appended.class, "append"),
            entry(TraceEvent.Truncated.class, "truncate"),
            entry(TraceEvent.Committed.class, "commit"),
            entry(TraceEvent.Applied.class, "apply"),
            entry(TraceEvent.SnapshotTaken.class, "snapshot"),
            entry(TraceEvent.SnapshotInstalled.class, "install"),
            entry(TraceEvent.LinkChanged.class, "link"),
            entry(TraceEvent.ClockSkewed.class, "clock"),
            entry(TraceEvent.DiskFault.class, "disk"),
            entry(TraceEvent.Invoked.class, "invoke"),
            entry(TraceEvent.Completed.class, "complete"),
            entry(TraceEvent.Note.class, "note"),
            entry(TraceEvent.Explanation.class, "explain"),
            entry(TraceEvent.Failed.class, "fail"));

    /**
     * For each type of event, its fields in order. The first field, the time, is left out, because every line begins
     * with it. The fields are read from the records, so that lines and events always agree.
     */
    static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = Arrays.stream(type.getDeclaredFields()).skip(1).toList();
            fields.forEach(field -> field.setAccessible(true));
            return fields;
        }
    };

    private TraceWriter() {}

    public static void write(Iterable<TraceEvent> events, Appendable out) throws IOException {
        out.append(FIRST_LINE).append('\n');
        for (TraceEvent event : events) {
            out.append(line(event)).append('\n');
        }
    }

    /** Returns the line for one event, without a line feed. */
    public static String line(TraceEvent event) {
        StringBuilder line = new StringBuilder(160);
        String time = Long.toString(event.atNanos());
        line.append(" ".repeat(Math.max(0, TIME_WIDTH - time.length()))).append(time);
        line.append(' ').append(WORDS.get(event.getClass()));
        for (Field field : FIELDS.get(event.getClass())) {
            line.append(' ').append(field.getName()).append('=');
            Object value = value(event, field);
            if (value instanceof String text) {
                quote(text, line);
            } else if (value instanceof Enum<?> constant) {
                line.append(wordOf(constant));
            } else {
                line.append(value);
            }
        }
        return line.toString();
    }

    private static Object value(TraceEvent event, Field field) {
        try {
            return field.get(event);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("The field " + field + " of " + event + " cannot be read.", e);
        }
    }

    /** Returns the text for an enum constant in a line. */
    static String wordOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void quote(String text, StringBuilder line) {
        line.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> line.append("\\\"");
                case '\\' -> line.append("\\\\");
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                default -> {
                    if (c >= ' ' && c <= '~') {
                        line.append(c);
                    } else {
                        String digits = Integer.toHexString(c);
                        line.append("\\u")
                                .append("0".repeat(4 - digits.length()))
                                .append(digits);
                    }
                }
            }
        }
        line.append('"');
    }
}
