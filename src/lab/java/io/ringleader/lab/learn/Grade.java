package io.ringleader.lab.learn;

import io.ringleader.http.Json;
import io.ringleader.lab.mutants.ChangedClasses;
import io.ringleader.lab.mutants.MutantCompiler;
import io.ringleader.lab.mutants.NamedTests;
import io.ringleader.lab.mutants.SourceText;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * {@code make grade} runs the tests of all exercises in a folder of {@code make exercise} or {@code make handout}, and
 * writes the points as JSON. It takes only the class with the rule from the folder, so changed tests have no effect.
 * Each exercise runs in a process of its own, because the code of a student may never end.
 */
final class Grade {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    record Points(int points, int possible, List<Result> exercises) {}

    /** @param problem why the tests did not all run; empty if they did */
    record Result(String name, int points, int possible, Optional<String> problem, List<Failure> failures) {}

    record Failure(String test, String explanation) {}

    private Grade() {}

    /** @param arguments the folder with the work, and the file for the points */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        if (!Files.isDirectory(folder)) {
            System.err.println("There is no folder " + folder + ". FROM must name a folder that \"make exercise\" or"
                    + " \"make handout\" has made, such as FROM=handout.");
            System.exit(2);
        }
        Points points = of(folder, Files.createTempDirectory(Path.of("target"), "grade"), LIMIT);
        for (Result each : points.exercises()) {
            String remark = each.problem()
                    .map(problem -> problem.lines().findFirst().orElse(""))
                    .orElse(
                            each.failures().isEmpty()
                                    ? ""
                                    : "Tests that fail: " + each.failures().size());
            System.out.printf("%-14s %d of %d  %s%n", each.name(), each.points(), each.possible(), remark);
        }
        Path file = Path.of(arguments[1]).toAbsolutePath();
        Files.createDirectories(file.getParent());
        Files.writeString(file, Json.of(points) + "\n");
        System.out.printf(
                "%d of %d points. The details are in %s.%n", points.points(), points.possible(), arguments[1]);
    }

    /**
     * @param work an empty directory for the classes
     * @param limit how long the tests of one exercise may take
     */
    static Points of(Path folder, Path work, Duration limit) throws IOException, InterruptedException {
        List<Result> results = new ArrayList<>();
        for (Exercise exercise : Exercise.all()) {
            results.add(grade(exercise, folder, work.resolve(exercise.name()), limit));
        }
        return new Points(
                results.stream().mapToInt(Result::points).sum(),
                results.stream().mapToInt(Result::possible).sum(),
                results);
    }

    private static Result grade(Exercise exercise, Path folder, Path classes, Duration limit)
            throws IOException, InterruptedException {
        Optional<Path> file = Stream.of(exercise.name(), exercise.folder())
                .map(project ->
                        folder.resolve(project).resolve(ExerciseCopy.MAIN).resolve(exercise.source()))
                .filter(Files::isRegularFile)
                .findFirst();
        if (file.isEmpty()) {
            return withoutPoints(exercise, "The folder does not have this exercise.");
        }
        try {
            // Unlike Files.readString, this accepts a file that an editor has saved in another encoding.
            String source = new String(Files.readAllBytes(file.get()), StandardCharsets.UTF_8);
            new MutantCompiler(ChangedClasses.CLASS_PATH)
                    .compile(
                            file.get().getFileName().toString(),
                            List.of(new SourceText(exercise.source(), source)),
                            classes);
        } catch (IllegalStateException e) {
            return withoutPoints(exercise, e.getMessage());
        }
        List<String> verdicts = verdicts(exercise, classes, limit);
        if (verdicts.size() < exercise.checks().size()) {
            return withoutPoints(
                    exercise,
                    "The test " + exercise.tests().get(verdicts.size()) + " did not end within " + limit.toSeconds()
                            + " s, or ended its process.");
        }
        List<Failure> failures = exercise.checks().stream()
                .filter(check -> !verdicts.contains("passed " + check.test().asTest()))
                .map(check -> new Failure(check.test().toString(), check.explanation()))
                .toList();
        return new Result(
                exercise.name(),
                failures.isEmpty() ? exercise.points() : 0,
                exercise.points(),
                Optional.empty(),
                failures);
    }

    private static Result withoutPoints(Exercise exercise, String problem) {
        return new Result(exercise.name(), 0, exercise.points(), Optional.of(problem), List.of());
    }

    /** Runs the tests with the classes of the student, and returns a line for each test that has ended. */
    private static List<String> verdicts(Exercise exercise, Path classes, Duration limit)
            throws IOException, InterruptedException {
        Path verdicts = Files.createFile(classes.resolve("verdicts.txt"));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes + File.pathSeparator + ChangedClasses.CLASS_PATH,
                Tests.class.getName(),
                verdicts.toString()));
        exercise.tests().forEach(test -> command.add(test.asTest()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            process.destroyForcibly().waitFor();
        }
        return Files.readAllLines(verdicts);
    }

    /** The process that runs the tests of one exercise. */
    static final class Tests {
        private Tests() {}

        /** @param arguments the file for the verdicts, and the tests */
        public static void main(String[] arguments) throws IOException {
            for (String test : List.of(arguments).subList(1, arguments.length)) {
                String verdict = "passed ";
                try {
                    NamedTests.run(Tests.class.getClassLoader(), test);
                } catch (AssertionError e) {
                    verdict = "failed ";
                }
                Files.writeString(Path.of(arguments[0]), verdict + test + "\n", StandardOpenOption.APPEND);
            }
        }
    }
}
