package io.ringleader.machinecheck;

import java.util.Arrays;
import java.util.HexFormat;

/** Describes the steps of a {@code StateMachineCheck} in ASCII, which each terminal and test report can show. */
final class CheckText {
    /** Begins a line that says more about a step. */
    static final String DETAIL = "\n      ";

    private static final int QUOTE_MAX_CHARS = 72;
    private static final int BYTES_BEFORE_MISMATCH = 12;

    private CheckText() {}

    static String step(CheckStep step) {
        String where = step.isOnlyAtA() ? "only at A: " : "";
        String bytes = quote(step.bytes(), step.bytes());
        return switch (step.kind()) {
            case APPLY -> where + "apply " + bytes + " (index " + step.index() + ")";
            case QUERY -> where + "query " + bytes;
            case COPY -> "only at B: apply a copy of " + bytes + " (index " + step.index() + ")";
            case SAVE -> "B saves a snapshot";
            case RESTART -> "B saves a snapshot, and restarts from it";
            case INSTALL -> "A saves a snapshot, and B loads it";
        };
    }

    /** Of a long array, shows only the part in which it begins to differ from the other array. */
    static String quote(byte[] bytes, byte[] other) {
        if (bytes == null) {
            return "null";
        }
        String start = quoteFrom(bytes, 0);
        int mismatch = other == null ? 0 : Arrays.mismatch(bytes, other);
        boolean isWhole = start.endsWith("\"");
        return isWhole || mismatch <= BYTES_BEFORE_MISMATCH
                ? start
                : "..." + quoteFrom(bytes, mismatch - BYTES_BEFORE_MISMATCH);
    }

    private static String quoteFrom(byte[] bytes, int from) {
        StringBuilder text = new StringBuilder();
        int end = from;
        while (end < bytes.length && text.length() < QUOTE_MAX_CHARS) {
            text.append(escape(bytes[end++]));
        }
        String quote = "\"" + text + (end < bytes.length ? "\"..." : "\"");
        return from == 0 && end == bytes.length ? quote : quote + " (" + bytes.length + " bytes)";
    }

    private static String escape(byte value) {
        return switch (value) {
            case '\r' -> "\\r";
            case '\n' -> "\\n";
            case '"', '\\' -> "\\" + (char) value;
            default ->
                value >= ' ' && value <= '~'
                        ? String.valueOf((char) value)
                        : "\\x" + HexFormat.of().toHexDigits(value);
        };
    }
}
