package io.ringleader.lab.linearizability;

import java.util.List;
import java.util.Map;

/**
 * Writes the part of the data format EDN that histories need, in ASCII and without line feeds. Values may be null, a
 * {@link Boolean}, a number, a {@link String}, a {@link List}, a {@link Map}, a {@link Keyword} or a {@link Symbol}.
 * Stateless.
 */
public final class Edn {
    private Edn() {}

    /** A keyword, without its colon. */
    public record Keyword(String name) {
        @Override
        public String toString() {
            return ":" + name;
        }
    }

    public record Symbol(String name) {
        @Override
        public String toString() {
            return name;
        }
    }

    public static Keyword keyword(String name) {
        return new Keyword(name);
    }

    public static void write(StringBuilder out, Object form) {
        if (form instanceof String string) {
            writeString(out, string);
        } else if (form instanceof List<?> list) {
            out.append('[');
            String separator = "";
            for (Object element : list) {
                write(out.append(separator), element);
                separator = " ";
            }
            out.append(']');
        } else if (form instanceof Map<?, ?> map) {
            out.append('{');
            String separator = "";
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                write(out.append(separator), entry.getKey());
                write(out.append(' '), entry.getValue());
                separator = ", ";
            }
            out.append('}');
        } else if (form == null) {
            out.append("nil");
        } else {
            out.append(form);
        }
    }

    private static void writeString(StringBuilder out, String string) {
        out.append('"');
        for (int i = 0; i < string.length(); i++) {
            char c = string.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c >= ' ' && c < 0x7f) {
                out.append(c);
            } else {
                out.append(String.format("\\u%04x", (int) c));
            }
        }
        out.append('"');
    }
}
