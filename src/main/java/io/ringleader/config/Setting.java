package io.ringleader.config;

import io.ringleader.config.TableReader.Parser;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.tomlj.Toml;

/**
 * The declaration of one setting in {@link Schema}.
 *
 * @param <T> {@code Long}, {@code Double}, {@code Boolean}, {@code String} or a list of strings
 */
public final class Setting<T> {
    /** To what a setting belongs. This decides how an operator changes it. */
    public enum Scope {
        /** Chosen when the cluster is created. */
        FIXED,
        /** A part of the {@link RingRecord} that only a repartition changes. */
        REPARTITION,
        /** A part of the {@link RingRecord}. */
        RING,
        /** A part of the {@link ClusterSettings}. */
        CLUSTER,
        /** Each node follows its own file. */
        NODE,
        /** Like {@link #NODE}, but never shown or sent. */
        SECRET
    }

    private final String table;
    private final String name;
    private final Scope scope;
    private final T fallback;
    private final long min;
    private final long max;
    private final BiFunction<TableReader, String, Optional<T>> reader;

    private Setting(
            String key,
            Scope scope,
            T fallback,
            long min,
            long max,
            BiFunction<TableReader, String, Optional<T>> reader) {
        table = key.substring(0, key.indexOf('.'));
        name = key.substring(key.indexOf('.') + 1);
        this.scope = scope;
        this.fallback = fallback;
        this.min = min;
        this.max = max;
        this.reader = reader;
    }

    /** @param fallback may be out of range, if it means that the node chooses the value */
    static Setting<Long> number(String key, Scope scope, long fallback, long min, long max) {
        return new Setting<>(key, scope, fallback, min, max, (table, name) -> table.number(name, min, max));
    }

    static Setting<Double> decimal(String key, Scope scope, double fallback, long min, long max) {
        return new Setting<>(key, scope, fallback, min, max, (table, name) -> table.decimal(name, min, max));
    }

    static Setting<Boolean> flag(String key, Scope scope) {
        return new Setting<>(key, scope, false, 0, 0, TableReader::flag);
    }

    /** @param check refuses a wrong text. Its result is not used */
    static Setting<String> text(String key, Scope scope, String fallback, Parser<?> check) {
        return new Setting<>(
                key,
                scope,
                fallback,
                0,
                0,
                (table, name) -> table.text(name, text -> {
                    check.parse(text);
                    return text;
                }));
    }

    /** The value is an absolute path, even if the file has a relative path. */
    static Setting<String> path(String key, Scope scope) {
        return new Setting<>(
                key, scope, "", 0, 0, (table, name) -> table.path(name).map(Object::toString));
    }

    static Setting<List<String>> texts(String key, Scope scope, String example, Parser<String> check) {
        return new Setting<>(key, scope, List.of(), 0, 0, (table, name) -> table.texts(name, example, check));
    }

    /** Returns the value in the table; empty if it is missing or wrong. */
    Optional<T> read(TableReader from) {
        return reader.apply(from, name);
    }

    public String table() {
        return table;
    }

    public String name() {
        return name;
    }

    /** Returns a name such as {@code cluster.reads}. */
    public String key() {
        return table + "." + name;
    }

    public Scope scope() {
        return scope;
    }

    /** Returns the default. */
    public T fallback() {
        return fallback;
    }

    /** @throws IllegalArgumentException if this setting, which is a number, cannot have the value */
    void requireRange(Number value) {
        if (!(value.doubleValue() >= min && value.doubleValue() <= max)) {
            String range = value instanceof Double ? (double) min + " to " + (double) max : min + " to " + max;
            throw new IllegalArgumentException(key() + " is " + value + " but must be " + range + ".");
        }
    }

    /** Returns the value of any setting as it is written in a file. */
    public static String toToml(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(Setting::toToml).collect(Collectors.joining(", ", "[", "]"));
        }
        return value instanceof String text ? "\"" + Toml.tomlEscape(text) + "\"" : value.toString();
    }

    @Override
    public String toString() {
        return key();
    }
}
