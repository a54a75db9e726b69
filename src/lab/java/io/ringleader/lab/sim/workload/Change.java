package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Numbers;
import io.ringleader.lab.sim.workload.KeyGroup.Content;
import java.util.Optional;
import java.util.Set;

/**
 * A command of a transaction, and what it must do to an item. In all methods, null stands for a missing item.
 *
 * @param operand the value, the delta or the exptime
 */
record Change(String verb, String key, String operand, String flags) {
    static final String NOT_STORED = "NOT_STORED";

    private static final Set<String> UPDATES = Set.of("incr", "decr", "append", "prepend", "touch");

    /** Returns whether the partition calculates the new item from the old item. */
    boolean isUpdate() {
        return UPDATES.contains(verb);
    }

    boolean keepsCasId() {
        return verb.equals("touch");
    }

    String text() {
        return switch (verb) {
            case "delete" -> "delete " + key;
            case "incr", "decr", "touch" -> verb + " " + key + " " + operand;
            default -> verb + " " + key + " " + flags + " 0 " + operand.length() + "\r\n" + operand;
        };
    }

    /** Returns the answer to a transaction in one request, if this command refuses the transaction. */
    Optional<String> refusal(Content old) {
        if (old == null ? isUpdate() || verb.equals("replace") : verb.equals("add")) {
            return Optional.of(NOT_STORED);
        } else if (!verb.equals("incr") && !verb.equals("decr")) {
            return Optional.empty();
        }
        Long number = Numbers.parse(old.value());
        if (number == null) {
            return Optional.of("cannot increment or decrement non-numeric value of " + key);
        } else if (verb.equals("decr")) {
            return Long.compareUnsigned(number, delta()) < 0 ? Optional.of(NOT_STORED) : Optional.empty();
        }
        return Long.compareUnsigned(-1 - number, delta()) < 0
                ? Optional.of("cannot increment " + key + " beyond " + Long.toUnsignedString(-1))
                : Optional.empty();
    }

    /** Returns the new item. There must be no {@link #refusal}. */
    Content result(Content old) {
        return switch (verb) {
            case "delete" -> null;
            case "touch" -> operand.startsWith("-") ? null : old;
            case "incr" -> counted(old, delta());
            case "decr" -> counted(old, -delta());
            case "append" -> new Content(old.value() + operand, old.flags());
            case "prepend" -> new Content(operand + old.value(), old.flags());
            default -> new Content(operand, flags);
        };
    }

    private long delta() {
        return Long.parseUnsignedLong(operand);
    }

    private static Content counted(Content old, long by) {
        return new Content(
                Numbers.padded(Numbers.parse(old.value()) + by, old.value().length()), old.flags());
    }
}
