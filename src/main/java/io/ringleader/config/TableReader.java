package io.ringleader.config;

import io.ringleader.config.ConfigFile.BadValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.tomlj.TomlArray;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;

/**
 * Reads the values of one table. Reports settings that are missing or unknown, have the wrong type, or are out of
 * range.
 */
final class TableReader {
    private final String name;
    private final String path;
    private final TomlTable table;
    private final Problems problems;

    /**
     * @param name name of the table in {@link Schema#KEYS}
     * @param path name of the table in messages. This is the same as {@code name}, except for the table of a node: the
     *     second node has the path {@code node[2]}
     */
    TableReader(String name, String path, TomlTable table, Problems problems) {
        this.name = name;
        this.path = path;
        this.table = table;
        this.problems = problems;
        for (String key : table.keySet()) {
            TomlPosition position = table.inputPositionOf(List.of(key));
            problems.standsAt(path(key), position == null ? 0 : position.line());
        }
        reportUnknownKeys();
    }

    /** Parses one string, and may fail with a reason. */
    interface Parser<T> {
        T parse(String text) throws BadValueException;
    }

    String path(String key) {
        return path + "." + key;
    }

    boolean has(String key) {
        return value(key) != null;
    }

    boolean isList(String key) {
        return value(key) instanceof TomlArray;
    }

    private Object value(String key) {
        return table.get(List.of(key));
    }

    /** Returns the value, or empty if it is missing or wrong. Reports a wrong value as an error. */
    private <T> Optional<T> value(String key, Class<T> type, String typeName, Predicate<T> isInRange, String remedy) {
        Object value = value(key);
        if (value == null) {
            return Optional.empty();
        } else if (!type.isInstance(value)) {
            // If a string was expected, the message does not show the value: it may be a secret that the user wrote
            // without quotes.
            String found = type == String.class ? "It" : describe(value);
            problems.error(path(key), found + " is not " + typeName + ".", remedy);
            return Optional.empty();
        } else if (!isInRange.test(type.cast(value))) {
            problems.error(path(key), value + " is out of range.", remedy);
            return Optional.empty();
        }
        return Optional.of(type.cast(value));
    }

    /** Returns the number, or its default if it is missing or wrong. */
    long number(Schema.Number number) {
        return value(
                        number.name(),
                        Long.class,
                        "a whole number",
                        found -> found >= number.min() && found <= number.max(),
                        "Use a whole number from " + number.min() + " to " + number.max() + ".")
                .orElse(number.fallback());
    }

    /**
     * Like {@link #number}, but for a setting whose smallest working value is {@code least}. If the file has a smaller
     * value, this method warns and returns {@code least}, so that the node still starts with files for earlier
     * releases.
     */
    long number(Schema.Number number, long least) {
        long found = number(number);
        if (has(number.name()) && found < least) {
            problems.warn(
                    path(number.name()),
                    found + " is too little, so the node uses " + least + ".",
                    "Set it to " + least + " or more.");
        }
        return Math.max(found, least);
    }

    double decimal(String key, double fallback, double min, double max) {
        return value(
                        key,
                        Number.class,
                        "a number",
                        found -> found.doubleValue() >= min && found.doubleValue() <= max,
                        "Use a number from " + min + " to " + max + ".")
                .map(Number::doubleValue)
                .orElse(fallback);
    }

    boolean flag(String key) {
        return value(key, Boolean.class, "a truth value", found -> true, "Write true or false, without quotes.")
                .orElse(false);
    }

    /** Returns the parsed string, or empty if it is missing or wrong. */
    <T> Optional<T> text(String key, Parser<T> parser) {
        Optional<String> text = value(key, String.class, "a string", found -> true, "Put the value in quotes.");
        return text.flatMap(found -> parse(key, found, parser));
    }

    /** Returns the parsed strings of a list, without the wrong ones; empty if the list is missing. */
    <T> List<T> texts(String key, String example, Parser<T> parser) {
        String remedy = "Write a list of strings, such as " + example + ".";
        List<T> values = new ArrayList<>();
        for (Object element : value(key, TomlArray.class, "a list", found -> true, remedy)
                .map(TomlArray::toList)
                .orElse(List.of())) {
            if (element instanceof String text) {
                parse(key, text, parser).ifPresent(values::add);
            } else {
                problems.error(path(key), describe(element) + " is not a string.", remedy);
            }
        }
        return values;
    }

    private <T> Optional<T> parse(String key, String text, Parser<T> parser) {
        String found = TextFile.oddity(text);
        String oddity = found.isEmpty() || !key.endsWith("peer_secret") ? found : TextFile.SECRET_ODDITY;
        try {
            T value = parser.parse(text);
            if (!oddity.isEmpty()) {
                problems.warn(path(key), oddity, "This belongs to the value. Delete it if an editor has added it.");
            }
            return Optional.of(value);
        } catch (BadValueException e) {
            problems.error(path(key), e.problem + (oddity.isEmpty() ? "" : " " + oddity), e.remedy);
            return Optional.empty();
        }
    }

    void require(String key, String example) {
        if (!has(key)) {
            problems.error(path(key), "It is missing.", "Add " + key + " = " + example + ".");
        }
    }

    private void reportUnknownKeys() {
        List<String> known = Schema.KEYS.get(name);
        for (String key : table.keySet()) {
            String decidedBy = Schema.DERIVED.get(name + "." + key);
            if (decidedBy != null) {
                problems.warn(path(key), "This setting is ignored: " + decidedBy + ".", "Remove the line.");
            } else if (!known.contains(key)) {
                problems.error(path(key), "There is no such setting.", Nearest.suggestion(key, known));
            }
        }
    }

    static String describe(Object value) {
        if (value instanceof TomlTable) {
            return "A table";
        }
        if (value instanceof TomlArray) {
            return "An array";
        }
        return value instanceof String text ? "The string \"" + text + "\"" : value.toString();
    }
}
