package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/**
 * A correct solution of an exercise, and typical mistakes in this solution. If the file has no "holes", the solution is
 * the original.
 *
 * @param source the whole class
 */
record Solution(String source, List<Wrong> wrongs) {
    /** @param told a part of each sentence that the reader gets for this mistake, in the order of the tests */
    record Wrong(String mistake, String source, List<String> told) {
        @Override
        public String toString() {
            return "a solution that " + mistake;
        }
    }

    private static Path file(Exercise exercise) {
        return Path.of("src/test/resources/solutions", exercise.name() + ".toml");
    }

    static Solution of(Exercise exercise) throws IOException {
        TomlParseResult file = Toml.parse(file(exercise));
        assertThat(file.errors()).isEmpty();
        String source = filled(exercise, file.getArray("holes"));
        return new Solution(
                source,
                file.getArray("wrong").toList().stream()
                        .map(each -> wrong(source, (TomlTable) each))
                        .toList());
    }

    private static String filled(Exercise exercise, TomlArray holes) throws IOException {
        String source = Files.readString(ExerciseCopy.MAIN.resolve(exercise.source()));
        for (int i = 0; holes != null && i < exercise.holes().size(); i++) {
            source = exercise.holes()
                    .get(i)
                    .fill(source, holes.getString(i).lines().toList());
        }
        return source;
    }

    private static Wrong wrong(String source, TomlTable table) {
        assertThat(source).containsOnlyOnce(table.getString("from"));
        return new Wrong(
                table.getString("mistake"),
                source.replace(table.getString("from"), table.getString("to")),
                table.getArray("told").toList().stream().map(String.class::cast).toList());
    }
}
