package io.ringleader.driver;

import java.util.Arrays;
import java.util.HexFormat;

/** Describes the steps of a {@link StateMachineCheck} in ASCII, which each terminal and test report can show. */
final class CheckText {
    private static final int QUOTE_MAX_BYTES = 48;

    private CheckText() {}

    static String step(CheckStep step) {
        String where = step.isOnlyAtA() ? "only at A: " : "";
        String bytes = quote(step.bytes(), step.bytes());
        return switch (step.kind()) {
            case APPLY -> where + "apply " + bytes + " (index " + step.index() + ")";
            case QUERY -> where + "query " + bytes;
            case COPY -> "only at B: the copy of " + bytes + " (index " + step.index() + ")";
            case SAVE -> "B saves a snapshot";
            case RESTART -> "B saves a snapshot, and restarts from it";
            case INSTALL -> "A saves a snapshot, and B loads it";
        };
    }

    static String outcome(CheckReplay.Outcome outcome, CheckReplay.Outcome other) {
        return outcome.thrown() == null
                ? "returns " + quote(outcome.bytes(), other.bytes())
                : "throws " + outcome.thrown().getName();
    }

    /** Of a long array, shows only the part in which it begins to differ from the other array. */
    static String quote(byte[] bytes, byte[] other) {
        if (bytes == null) {
            return "null";
        }
        int mismatch = other == null ? 0 : Arrays.mismatch(bytes, other);
        int from = mismatch < QUOTE_MAX_BYTES ? 0 : mismatch - QUOTE_MAX_BYTES / 2;
        int to = Math.min(bytes.length, from + QUOTE_MAX_BYTES);
        StringBuilder text = new StringBuilder(from > 0 ? "...\"" : "\"");
        for (int i = from; i < to; i++) {
            text.append(escape(bytes[i]));
        }
        text.append(to < bytes.length ? "\"..." : "\"");
        return to - from < bytes.length ? text + " of " + bytes.length + " bytes" : text.toString();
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
