package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/**
 * An incident in the page of {@code make play}: a model of a failure that others have reported. {@code incidents.toml}
 * lists the incidents and explains their fields.
 *
 * @param name the name in the address of the page
 * @param variant empty for the real Raft
 */
public record Incident(
        String name,
        String title,
        String who,
        String report,
        String source,
        String address,
        String variant,
        String situation,
        List<String> begin,
        List<String> then,
        List<String> realBegin,
        String ringleader,
        List<Choice> choices) {
    private static final Path LIST = Path.of("src/lab/course/incidents.toml");

    record Choice(String text, List<String> commands, String outcome, String why) {}

    public static List<Incident> all() throws IOException {
        TomlParseResult list = Toml.parse(LIST);
        if (list.hasErrors()) {
            throw new IllegalStateException(LIST + ": " + list.errors());
        }
        return tables(list, "incident").stream().map(Incident::of).toList();
    }

    private static Incident of(TomlTable table) {
        return new Incident(
                Exercise.nameInAddresses(text(table, "title")),
                text(table, "title"),
                text(table, "who"),
                text(table, "report"),
                text(table, "source"),
                text(table, "address"),
                table.getString("variant", () -> ""),
                text(table, "situation"),
                lines(table, "begin"),
                lines(table, "then"),
                lines(table, table.contains("real-begin") ? "real-begin" : "begin"),
                text(table, "ringleader"),
                tables(table, "choice").stream()
                        .map(each -> new Choice(
                                text(each, "text"), lines(each, "commands"), text(each, "outcome"), text(each, "why")))
                        .toList());
    }

    private static List<TomlTable> tables(TomlTable table, String key) {
        return table.getArrayOrEmpty(key).toList().stream()
                .map(TomlTable.class::cast)
                .toList();
    }

    private static List<String> lines(TomlTable table, String key) {
        return text(table, key).lines().toList();
    }

    private static String text(TomlTable table, String key) {
        if (!table.isString(key)) {
            throw new IllegalStateException(LIST + ": the text \"" + key + "\" is missing in " + table.toMap());
        }
        return table.getString(key);
    }

    @Override
    public String toString() {
        return name;
    }
}
