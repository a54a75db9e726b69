package io.ringleader.lab.learn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringleader.lab.mutants.ChangedClasses;
import io.ringleader.lab.mutants.Mutant;
import io.ringleader.lab.mutants.SourceText;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that each exercise fits the source, and that its tests fail as long as the rule is missing. */
@Tag("long")
@Tag("check")
class ExercisesTest {
    private static final List<Path> CLASS_PATH = Arrays.stream(ChangedClasses.CLASS_PATH.split(File.pathSeparator))
            .map(Path::of)
            .toList();
    /** The libraries in the pom.xml of a copy. */
    private static final List<Path> LIBRARIES =
            onClassPath("(junit-jupiter|junit-platform-commons|assertj|opentest4j|apiguardian).*");
    /** The parts of the jar that the exercises of the database need. Unit tests run before the jar is built. */
    private static final List<Path> PRODUCT = onClassPath("classes|(slf4j|logback|tomlj|antlr|jctools|HdrHistogram).*");

    private static final WarmCompiler COMPILER = new WarmCompiler();
    /** The sources that all exercises of Raft have in common, by their path in a copy. */
    private static final Map<Path, String> COMMON = new HashMap<>();

    private static final Map<String, Mutant> MUTANTS = new HashMap<>();

    @TempDir
    static Path commonClasses;

    @TempDir
    static Path copies;

    @TempDir
    Path directory;

    static List<Exercise> exercises() throws IOException {
        return Exercise.all();
    }

    static Stream<Exercise> ofRaft() throws IOException {
        return Exercise.all().stream().filter(Exercise::isOfRaft);
    }

    @BeforeAll
    static void compileTheCommonSources() throws IOException {
        List<Map<Path, String>> all = new ArrayList<>();
        for (Exercise exercise : ofRaft().toList()) {
            Path copy = copies.resolve(exercise.name());
            ExerciseCopy.write(exercise.name(), List.of(exercise), copy);
            Map<Path, String> sources = sources(copy);
            Path rule = ExerciseCopy.MAIN.resolve(exercise.source());
            sources.put(rule, Files.readString(rule));
            all.add(sources);
        }
        COMMON.putAll(all.get(0));
        all.forEach(sources -> COMMON.entrySet().retainAll(sources.entrySet()));
        COMPILER.compile(texts(COMMON), LIBRARIES, commonClasses);
    }

    @BeforeAll
    static void readTheMutants() throws IOException {
        Mutant.all().forEach(mutant -> MUTANTS.put(mutant.name(), mutant));
    }

    @AfterAll
    static void closeTheCompiler() throws IOException {
        COMPILER.close();
    }

    /**
     * The original source is the solution. The test compiles the copy without the classes of this project, to check
     * that the copy is complete.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("ofRaft")
    void aCopyFailsItsTestsUntilTheRuleIsWritten(Exercise exercise) throws IOException {
        Map<Path, String> own = sources(copies.resolve(exercise.name()));
        own.entrySet().removeAll(COMMON.entrySet());
        Path classes = COMPILER.compile(texts(own), withLibraries(List.of(commonClasses)), directory);

        assertThatThrownBy(() -> runTests(exercise, ChangedClasses.only(classes, commonClasses)))
                .isInstanceOf(AssertionError.class)
                .hasMessageFindingMatch("still missing. Write |shows it: play.html#");

        runTests(exercise, ChangedClasses.only(commonClasses, classes));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            once         | after one incr, the counter is 2
            group-commit | an acknowledged write is lost
            ring         | the nodes must copy 192 of 300 replicas, and 30 would do
            two-phase    | 30 coins have vanished
            expiry       | Ann and Bob both hold the lock
            """)
    void aDraftDoesDamageAndFailsItsTests(String name, String damage) throws IOException, InterruptedException {
        Exercise exercise = Exercise.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        ExerciseCopy.write(name, List.of(exercise), directory);
        Path classes =
                COMPILER.compile(texts(sources(directory)), withLibraries(PRODUCT), directory.resolve("classes"));
        Path product = onClassPath("classes").get(0);
        String classPath = PRODUCT.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));

        assertThat(MakeExercise.damage(exercise, directory, classPath, directory.resolve("draft")))
                .endsWith("DAMAGE: " + damage + ".\n");
        assertThatThrownBy(() -> runTests(exercise, ChangedClasses.only(classes, product)))
                .message()
                .containsAnyOf(exercise.checks().stream()
                        .flatMap(check -> check.fails().stream())
                        .map(line -> line.replaceFirst("^\\[.*?] ", ""))
                        .toArray(String[]::new));
    }

    /** All solutions run in one product, because loading its classes takes longer than the tests. */
    @Test
    void correctSolutionsThatDifferFromTheOriginalPass() throws IOException {
        List<SourceText> solutions = new ArrayList<>();
        List<MethodName> tests = new ArrayList<>();
        for (Exercise exercise : Exercise.all()) {
            String source = Solution.of(exercise).source();
            if (!source.equals(Files.readString(ExerciseCopy.MAIN.resolve(exercise.source())))) {
                solutions.add(new SourceText(exercise.source(), source));
                tests.addAll(exercise.tests());
            }
        }

        try (ChangedClasses classes = ChangedClasses.of(COMPILER.compile(solutions, PRODUCT, directory))) {
            assertThat(tests).isNotEmpty().allSatisfy(test -> classes.run(test.asTest()));
        }
    }

    /** Leaves out the run of the whole product, whose sentence names the damage and no mistake. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("exercises")
    void aWrongSolutionIsToldItsMistakeAndNoOtherMistake(Exercise exercise) throws IOException {
        assertThat(Solution.of(exercise).wrongs()).isNotEmpty().allSatisfy(wrong -> {
            try (ChangedClasses classes = ChangedClasses.of(compile(exercise.source(), wrong.source()))) {
                List<String> told = exercise.checks().stream()
                        .filter(check -> !check.test().type().equals(DamageRunsTest.class.getSimpleName()))
                        .flatMap(check -> failure(classes, check).map(check::explanation).stream())
                        .toList();

                assertThat(told)
                        .zipSatisfy(
                                wrong.told(),
                                (sentence, part) -> assertThat(sentence).contains(part));
            }
        });
    }

    /** Returns the message of the failure, if the test fails. */
    private static Optional<String> failure(ChangedClasses classes, Exercise.Check check) {
        return Optional.ofNullable(catchThrowableOfType(
                        AssertionError.class, () -> classes.run(check.test().asTest())))
                .map(failure -> String.valueOf(failure.getMessage()));
    }

    @Test
    void aCopyTellsTheDiagnosisOfTheAssertionThatHasFailed() throws IOException {
        Exercise vote = Exercise.all().get(0);
        Map<Path, String> own = sources(copies.resolve(vote.name()));
        own.entrySet().removeAll(COMMON.entrySet());
        own.put(ExerciseCopy.MAIN.resolve(vote.source()), electionThatRefusesARepeatedRequest());
        Path classes = COMPILER.compile(texts(own), withLibraries(List.of(commonClasses)), directory);

        assertThatThrownBy(() -> runTests(vote, ChangedClasses.only(classes, commonClasses)))
                .hasMessageStartingWith("Node 1 had voted for node 2, and refused when node 2 asked again.");
    }

    @Test
    void aGradeTellsTheDiagnosisOfTheAssertionThatHasFailed() throws IOException, InterruptedException {
        handIn("vote", electionThatRefusesARepeatedRequest());

        Grade.Points points = Grade.of(directory.resolve("student"), directory.resolve("work"), Duration.ofMinutes(5));

        assertThat(points.exercises().get(0).failures())
                .extracting(Grade.Failure::explanation)
                .singleElement()
                .asString()
                .startsWith("Node 1 had voted for node 2, and refused when node 2 asked again.");
    }

    @Test
    void aGradeDoesNotBlameARuleForAnotherRuleThatIsMissing() throws IOException, InterruptedException {
        String start = "void start(long nowNanos, boolean transfer) {";
        String hole = " if (state != null) throw new UnsupportedOperationException(\"Write Election.start.\");";
        handIn(
                "win",
                Files.readString(Path.of("src/main/java/io/ringleader/raft/Election.java"))
                        .replace(start, start + hole));

        Grade.Points points = Grade.of(directory.resolve("student"), directory.resolve("work"), Duration.ofMinutes(5));

        assertThat(points.exercises().get(3).failures())
                .extracting(Grade.Failure::explanation)
                .containsOnly("The test needs a rule that is still missing. Write Election.start.");
    }

    private static String electionThatRefusesARepeatedRequest() throws IOException {
        return Files.readString(Path.of("src/main/java/io/ringleader/raft/Election.java"))
                .replace(" || state.votedFor() == request.from()", "");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("exercises")
    void eachDiagnosisNamesAnAssertionOfItsTest(Exercise exercise) throws IOException {
        for (Exercise.Check check : exercise.checks()) {
            String source =
                    Files.readString(ExerciseCopy.TEST.resolve(check.test().source()));
            int start = source.indexOf("    void " + check.test().name() + "(");
            String test = source.substring(start, source.indexOf("\n    }\n", start));

            assertThat(check.explanations().keySet())
                    .filteredOn(text -> text.startsWith("["))
                    .allSatisfy(text -> assertThat(test).contains(text.replaceAll("[\\[\\]]", "\"")));
        }
    }

    /** The tests must also fail if the reader writes the rule with a typical mistake. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("ofRaft")
    void theTestsNoticeTheMutantsOfTheRule(Exercise exercise) throws IOException {
        for (String name : exercise.mutants()) {
            Path classes = COMPILER.compile(MUTANTS.get(name).mutated(), PRODUCT, directory.resolve(name));

            assertThatThrownBy(() -> runTests(exercise, ChangedClasses.of(classes)))
                    .as(name)
                    .isInstanceOf(AssertionError.class);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("exercises")
    void theTestsOfAnExerciseExist(Exercise exercise) throws ClassNotFoundException {
        for (MethodName test : exercise.tests()) {
            assertThat(Class.forName("io.ringleader." + test.inPackage() + "." + test.type())
                            .getDeclaredMethods())
                    .filteredOn(method -> method.isAnnotationPresent(Test.class)
                            || method.isAnnotationPresent(ParameterizedTest.class))
                    .extracting(Method::getName)
                    .contains(test.name());
        }
    }

    @Test
    void theLevelsAndLessonsThatTestsNameExist() throws IOException {
        List<String> known = new ArrayList<>();
        Level.all().forEach(level -> known.add("level " + level.texts().get("title")));
        try (Stream<Path> scripts = Files.list(Path.of("src/lab/course/lessons"))) {
            scripts.forEach(script ->
                    known.add("lesson " + script.getFileName().toString().replace(".txt", "")));
        }

        assertThat(ofRaft())
                .flatExtracting(Exercise::checks)
                .extracting(Exercise.Check::see)
                .isSubsetOf(known);
    }

    /** The Makefile compiles these two programs without Maven. */
    @Test
    void exercisesAndTheHandoutAreMadeWithoutLibraries() {
        String programs = "src/lab/java/io/ringleader/lab/learn/";
        List<String> arguments = new ArrayList<>(List.of("-cp", directory.toString(), "-d", directory.toString()));
        arguments.addAll(List.of("-sourcepath", "src/lab/java"));
        arguments.addAll(List.of(programs + "MakeExercise.java", programs + "Handout.java"));

        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    /** Three exercises of the class Replication are in one method. Two exercises of the class Election share a test. */
    @Test
    void theHandoutCompilesWithoutTheSourceOfAnySolution() throws IOException {
        Path handout = directory.resolve("handout");
        Path jar = LIBRARIES.get(0); // the handout only copies its jar
        Handout.write(handout, jar, directory.resolve("solutions"));

        assertThat(handout.resolve("ringleader.jar")).hasSameBinaryContentAs(jar);
        assertThat(handout.resolve("project/src/Election.java")).content(UTF_8).contains("// TODO");
        assertThat(handout.resolve("ringlet/src/Store.java")).content(UTF_8).contains("// TODO");
        assertThat(handout.resolve("move/src/Shards.java")).content(UTF_8).contains("// TODO");
        assertThat(handout.resolve("Ballot/pom.xml")).content(UTF_8).contains("/../ringleader.jar<", "<systemPath>");
        for (Exercise exercise : Exercise.all()) {
            Path own = handout.resolve(exercise.folder())
                    .resolve(ExerciseCopy.MAIN)
                    .resolve(exercise.source());
            try (Stream<Path> files = Files.walk(handout)) {
                assertThat(files.filter(file -> file.endsWith(own.getFileName())))
                        .filteredOn(file -> !file.startsWith(handout.resolve("project")))
                        .filteredOn(file -> !file.startsWith(handout.resolve("ringlet")))
                        .containsExactly(own);
            }
            assertThat(own).content(UTF_8).contains("// TODO " + exercise.title());
            assertThat(handout.resolve(exercise.folder() + "/src/main/resources/"
                            + exercise.source().replace(".java", ".class")))
                    .doesNotExist();
        }
        for (String folder : List.of("Replication", "Election")) {
            Path project = handout.resolve(folder);
            List<Path> resources =
                    List.of(project.resolve("src/main/resources"), project.resolve("src/test/resources"));
            COMPILER.compile(texts(sources(project)), withLibraries(resources), directory.resolve(folder));
        }
    }

    @Test
    void onlyAnExerciseWhoseTestsAllPassGivesPoints() throws IOException, InterruptedException {
        String election = Files.readString(Path.of("src/main/java/io/ringleader/raft/Election.java"));
        handIn("compare-logs", election);
        handIn("vote", MUTANTS.get("two-votes-in-one-term").edit().apply(election));
        handIn("win", "not Java");

        Grade.Points points = Grade.of(directory.resolve("student"), directory.resolve("work"), Duration.ofMinutes(5));

        assertThat(points.points()).isEqualTo(1);
        assertThat(points.exercises().get(0).failures())
                .extracting(Grade.Failure::explanation)
                .anyMatch(text -> text.endsWith("The level \"Two leaders\" shows it: play.html#level/two-leaders/"));
        assertThat(points.exercises().get(3).problem().orElseThrow()).startsWith("Election.java does not compile");
    }

    @Test
    void aFolderWithOnlyExercisesOfRaftLosesNoPointsForTheOtherParts() throws IOException, InterruptedException {
        handIn("Election", "not Java");

        Grade.Points points = Grade.of(directory.resolve("student"), directory.resolve("work"), Duration.ofMinutes(5));

        assertThat(points.exercises())
                .extracting(Grade.Result::name)
                .contains("vote", "leave")
                .doesNotContain("once", "project-1");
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

    private Path compile(String file, String source) throws IOException {
        return COMPILER.compile(
                List.of(new SourceText(file, source)), PRODUCT, Files.createTempDirectory(directory, "solution"));
    }

    private static Map<Path, String> sources(Path copy) throws IOException {
        Map<Path, String> sources = new HashMap<>();
        try (Stream<Path> files = Files.walk(copy.resolve("src"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                sources.put(copy.relativize(file), Files.readString(file));
            }
        }
        return sources;
    }

    private static List<SourceText> texts(Map<Path, String> sources) {
        return sources.entrySet().stream()
                .map(each -> new SourceText(each.getKey().toString(), each.getValue()))
                .toList();
    }

    private static List<Path> onClassPath(String names) {
        return CLASS_PATH.stream()
                .filter(each -> each.getFileName().toString().matches(names))
                .toList();
    }

    private static List<Path> withLibraries(List<Path> classes) {
        return Stream.concat(classes.stream(), LIBRARIES.stream()).toList();
    }

    /** Runs the tests that know the rule. */
    private static void runTests(Exercise exercise, ChangedClasses classes) throws IOException {
        try (classes) {
            for (MethodName test : exercise.tests()) {
                classes.run(test.asTest());
            }
        }
    }
}
