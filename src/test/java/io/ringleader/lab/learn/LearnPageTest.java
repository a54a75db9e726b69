package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the page for teachers lists the exercises as they are. */
class LearnPageTest {
    private static final Path PAGE = Path.of("src/lab/course/README.md");

    @Tag("check")
    @Test
    void theTableForTeachersHasEveryExercise() throws IOException {
        List<Level> levels = Level.all();
        String rows = Exercise.all().stream().map(each -> row(each, levels)).collect(Collectors.joining("\n"));

        assertThat(Files.readString(PAGE)).contains("| --- |\n" + rows + "\n");
    }

    private static String row(Exercise exercise, List<Level> levels) {
        String titles = levels.stream()
                .filter(level -> exercise.mutants().contains(level.name()))
                .map(level -> level.texts().get("title"))
                .collect(Collectors.joining(", "));
        return "| "
                + String.join(
                        " | ",
                        "[" + exercise.name() + "](exercises/" + exercise.file().getFileName() + ")",
                        exercise.section(),
                        exercise.teaches(),
                        titles)
                + " |";
    }
}
