package io.ringleader.lab.learn;

import io.ringleader.http.Json;
import io.ringleader.lab.mutants.Edit;
import io.ringleader.lab.mutants.Mutant;
import io.ringleader.lab.mutants.SourceMethod;
import io.ringleader.lab.mutants.Weaver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/**
 * A level of "Break it yourself" in the page of {@code make play}: a variant of Raft without one of its rules, and the
 * damage that the reader should cause. {@code levels.toml} lists the levels and explains their fields.
 *
 * @param texts the fields that the page shows as they are
 * @param begin the commands that are carried out before the reader begins
 * @param steps the solution
 */
public record Level(Mutant mutant, Map<String, String> texts, List<String> begin, List<Step> steps) {
    private static final Path LIST = Path.of("src/lab/course/levels.toml");
    private static final List<String> TEXTS =
            List.of("title", "difficulty", "goal", "feat", "situation", "property", "section", "rule");

    /** @param hint says why the commands help */
    record Step(String hint, List<String> commands) {}

    /** Returns all levels, from easy to hard. */
    public static List<Level> all() throws IOException {
        TomlParseResult list = Toml.parse(LIST);
        if (list.hasErrors()) {
            throw new IllegalStateException(LIST + ": " + list.errors());
        }
        List<Level> levels = new ArrayList<>();
        for (Object each : list.getArrayOrEmpty("level").toList()) {
            levels.add(of((TomlTable) each));
        }
        return levels;
    }

    private static Level of(TomlTable table) throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        for (String key : TEXTS) {
            texts.put(key, required(table, key));
        }
        return new Level(
                Mutant.named(required(table, "variant")),
                texts,
                required(table, "begin").lines().toList(),
                steps(required(table, "solution")));
    }

    private static String required(TomlTable table, String key) {
        String value = table.getString(key);
        if (value == null) {
            throw new IllegalStateException(LIST + ": a level has no \"" + key + "\": " + table.toMap());
        }
        return value;
    }

    /** Splits a solution into its steps. Each comment begins a step. */
    private static List<Step> steps(String solution) {
        List<Step> steps = new ArrayList<>();
        for (String line : solution.lines().toList()) {
            if (line.startsWith("# ")) {
                steps.add(new Step(line.substring(2), new ArrayList<>()));
            } else if (steps.isEmpty()) {
                throw new IllegalStateException(LIST + ": a solution begins without a comment: " + line);
            } else {
                steps.getLast().commands().add(line);
            }
        }
        return steps;
    }

    /** The name of the variant. */
    public String name() {
        return mutant.name();
    }

    /** Returns the commands of all steps. */
    List<String> solution() {
        return steps.stream().flatMap(step -> step.commands().stream()).toList();
    }

    @Override
    public String toString() {
        return name();
    }

    /**
     * Returns all levels for the page, as a JSON array.
     *
     * @param linksToCode whether the page links to a line in a repository. Otherwise it gets the whole method
     */
    public static String json(boolean linksToCode) throws IOException {
        List<Map<String, Object>> levels = new ArrayList<>();
        for (Level level : all()) {
            levels.add(level.forPage(linksToCode));
        }
        return Json.of(levels);
    }

    private Map<String, Object> forPage(boolean linksToCode) throws IOException {
        Edit edit = mutant.edit();
        String source = Files.readString(edit.source());
        int at = edit.position(source);
        int from = source.lastIndexOf('\n', at) + 1;
        int to = source.indexOf('\n', at + edit.from().length());
        String changed = edit.apply(source)
                .substring(from, to + edit.to().length() - edit.from().length());
        Map<String, Object> all = new LinkedHashMap<>(texts);
        all.put("name", Exercise.nameInAddresses(texts.get("title")));
        all.put("variant", mutant.name());
        all.put("file", edit.source().toString());
        SourceMethod method = Weaver.methodAround(edit, source, at);
        all.put("method", method.name().equals("<init>") ? method.type() : method.name());
        all.put("code", source.substring(from, to).stripIndent());
        all.put("changed", changed.stripIndent());
        for (Exercise exercise : Exercise.all()) {
            if (exercise.mutants().contains(mutant.name())) {
                all.put("exercise", exercise.name());
            }
        }
        if (linksToCode) {
            all.put("line", source.substring(0, at + 1).lines().count());
        } else {
            int start = source.lastIndexOf('\n', method.start()) + 1;
            all.put("source", source.substring(start, method.bodyEnd()).stripIndent());
        }
        all.put("begin", begin);
        all.put("steps", steps);
        return all;
    }
}
