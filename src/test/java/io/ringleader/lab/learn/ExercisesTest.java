package io.ringleader.lab.learn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.mutants.ChangedClasses;
import io.ringleader.lab.mutants.Mutant;
import io.ringleader.lab.mutants.MutantClasses;
import io.ringleader.lab.mutants.MutantCompiler;
import io.ringleader.lab.mutants.SourceText;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that each exercise fits the source, and that its tests fail as long as the rule is missing. */
@Tag("long")
class ExercisesTest {
    private static final String LIBRARIES = Arrays.stream(ChangedClasses.CLASS_PATH.split(File.pathSeparator))
            .filter(each -> each.endsWith(".jar"))
            .collect(Collectors.joining(File.pathSeparator));

    @TempDir
    Path directory;

    static List<Exercise> exercises() throws IOException {
        return Exercise.all();
    }

    /**
     * The original source is the solution. The test compiles the copy without the classes of this project, to check
     * that the copy is complete.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("exercises")
    void aCopyFailsItsTestsUntilTheRuleIsWritten(Exercise exercise) throws IOException {
        ExerciseCopy.write(exercise.name(), List.of(exercise), directory);
        Path classes = directory.resolve("classes");
        new MutantCompiler(LIBRARIES).compile("The exercise " + exercise, sources(directory), classes);

        assertThatThrownBy(() -> runTests(exercise, ChangedClasses.only(classes)))
                .isInstanceOf(AssertionError.class)
                .hasMessageFindingMatch("still missing. Write |shows it: play.html#");

        SourceText original =
                new SourceText(exercise.source(), Files.readString(Path.of("src/main/java", exercise.source())));
        new MutantCompiler(LIBRARIES + File.pathSeparator + classes)
                .compile("The solution of " + exercise, List.of(original), classes);
        runTests(exercise, ChangedClasses.only(classes));
    }

    private static List<SourceText> sources(Path copy) throws IOException {
        List<SourceText> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(copy.resolve("src"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                sources.add(new SourceText(file.toString(), Files.readString(file)));
            }
        }
        return sources;
    }

    /** The tests must also fail if the reader writes the rule with a typical mistake. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("exercises")
    void theTestsNoticeTheMutantsOfTheRule(Exercise exercise) throws IOException {
        for (String name : exercise.mutants()) {
            Path classes = directory.resolve(name);
            MutantClasses.compile(name, ChangedClasses.CLASS_PATH, classes);

            assertThatThrownBy(() -> runTests(exercise, ChangedClasses.of(classes)))
                    .as(name)
                    .isInstanceOf(AssertionError.class);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("exercises")
    void theTestsOfAnExerciseExist(Exercise exercise) throws ClassNotFoundException {
        for (String test : exercise.tests()) {
            String[] names = test.split("\\.");
            assertThat(Class.forName("io.ringleader.raft." + names[0]).getDeclaredMethods())
                    .filteredOn(method -> method.isAnnotationPresent(Test.class)
                            || method.isAnnotationPresent(ParameterizedTest.class))
                    .extracting(Method::getName)
                    .contains(names[1]);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("exercises")
    void theLevelsAndLessonsThatTestsNameExist(Exercise exercise) throws IOException {
        List<String> known = new ArrayList<>();
        Level.all().forEach(level -> known.add("level " + level.texts().get("title")));
        try (Stream<Path> scripts = Files.list(Path.of("src/lab/course/lessons"))) {
            scripts.forEach(script ->
                    known.add("lesson " + script.getFileName().toString().replace(".txt", "")));
        }

        assertThat(exercise.checks()).extracting(Exercise.Check::see).isSubsetOf(known);
    }

    /** The Makefile compiles these two programs without Maven. */
    @Test
    void exercisesAndTheHandoutAreMadeWithoutLibraries() {
        String programs = "src/lab/java/io/ringleader/lab/learn/";
        List<String> arguments = new ArrayList<>(List.of("-cp", directory.toString(), "-d", directory.toString()));
        arguments.addAll(List.of("-encoding", "UTF-8", "-sourcepath", "src/lab/java"));
        arguments.addAll(List.of(programs + "MakeExercise.java", programs + "Handout.java"));

        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    /** The class Replication lacks five rules, and three of them are in one method. */
    @Test
    void theHandoutCompilesWithoutTheSourceOfAnySolution() throws IOException {
        Path handout = directory.resolve("handout");
        Handout.write(handout, directory.resolve("solutions"));

        for (Exercise exercise : Exercise.all()) {
            Path own = handout.resolve(exercise.folder())
                    .resolve(ExerciseCopy.MAIN)
                    .resolve(exercise.source());
            try (Stream<Path> files = Files.walk(handout)) {
                assertThat(files.filter(file -> file.endsWith(own.getFileName())))
                        .containsExactly(own);
            }
            assertThat(own).content(UTF_8).contains("// TODO " + exercise.title());
            assertThat(handout.resolve(exercise.folder() + "/src/main/resources/"
                            + exercise.source().replace(".java", ".class")))
                    .doesNotExist();
        }
        Path project = handout.resolve("Replication");
        String classPath = String.join(
                File.pathSeparator, LIBRARIES, project + "/src/main/resources", project + "/src/test/resources");
        new MutantCompiler(classPath).compile("The handout", sources(project), directory.resolve("classes"));
    }

    @Test
    void onlyAnExerciseWhoseTestsAllPassGivesPoints() throws IOException, InterruptedException {
        String election = Files.readString(Path.of("src/main/java/io/ringleader/raft/Election.java"));
        handIn("compare-logs", election);
        handIn("vote", Mutant.named("two-votes-in-one-term").edit().apply(election));
        handIn("win", "not Java");

        Grade.Points points = Grade.of(directory.resolve("student"), directory.resolve("work"), Duration.ofMinutes(5));

        assertThat(points.points()).isEqualTo(1);
        assertThat(points.exercises().get(0).failures())
                .extracting(Grade.Failure::explanation)
                .anyMatch(text -> text.endsWith("The level \"Two leaders\" shows it: play.html#level/two-leaders/"));
        assertThat(points.exercises().get(3).problem().orElseThrow()).startsWith("Election.java does not compile");
    }

    @Test
    void codeThatNeverEndsGivesNoPoints() throws IOException, InterruptedException {
        String election = Files.readString(Path.of("src/main/java/io/ringleader/raft/Election.java"));
        handIn("vote", election.replace("boolean isVoteFree =", "while (state != null) {} boolean isVoteFree ="));

        Grade.Points points = Grade.of(directory.resolve("student"), directory.resolve("work"), Duration.ofSeconds(1));

        assertThat(points.exercises().get(0).problem().orElseThrow()).contains("did not end within 1 s");
    }

    private void handIn(String exercise, String election) throws IOException {
        Path raft = directory.resolve("student/" + exercise + "/src/main/java/io/ringleader/raft");
        Files.writeString(Files.createDirectories(raft).resolve("Election.java"), election);
    }

    /** Runs the tests that know the rule. */
    private static void runTests(Exercise exercise, ChangedClasses classes) throws IOException {
        try (classes) {
            for (String test : exercise.tests()) {
                classes.run("raft." + test.replace('.', '#'));
            }
        }
    }
}
