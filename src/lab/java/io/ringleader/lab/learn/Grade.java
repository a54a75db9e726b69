package io.ringleader.lab.learn;

import io.ringleader.http.Json;
import io.ringleader.lab.movejudge.MoveJudge;
import io.ringleader.lab.movejudge.MoveStage;
import io.ringleader.lab.mutants.ChangedClasses;
import io.ringleader.lab.mutants.MutantCompiler;
import io.ringleader.lab.mutants.NamedTests;
import io.ringleader.lab.mutants.SourceText;
import io.ringleader.lab.project.Judge;
import io.ringleader.lab.project.Stage;
import io.ringleader.lab.ringletjudge.RingletJudge;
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

    /** @param problem why the tests did not all run, or why a stage of a project fails */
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
     * Grades only the parts of the course that the folder has, because a teacher may hand out each part alone. A folder
     * without any part counts as unsolved exercises of Raft.
     *
     * @param work an empty directory for the classes
     * @param limit how long the tests of one exercise may take. Each project may take ten times as long
     */
    static Points of(Path folder, Path work, Duration limit) throws IOException, InterruptedException {
        List<Exercise> present = Exercise.all().stream()
                .filter(exercise -> sourceOf(exercise, folder).isPresent())
                .toList();
        boolean withProject = Files.isDirectory(folder.resolve(MakeProject.FOLDER))
                || projectSources(folder).isPresent();
        Optional<Path> ringlet = ringletSources(folder);
        Optional<Path> move = moveFolder(folder);
        boolean withDatabase = present.stream().anyMatch(exercise -> !exercise.isOfRaft());
        boolean withRaft = present.stream().anyMatch(Exercise::isOfRaft)
                || !(withDatabase || withProject || ringlet.isPresent() || move.isPresent());

        List<Result> results = new ArrayList<>();
        for (Exercise exercise : Exercise.all()) {
            if (exercise.isOfRaft() ? withRaft : withDatabase) {
                results.add(grade(exercise, folder, work.resolve(exercise.name()), limit));
            }
        }
        if (withProject) {
            results.addAll(gradeProject(folder, work.resolve(MakeProject.FOLDER), limit.multipliedBy(10)));
        }
        if (ringlet.isPresent()) {
            results.addAll(gradeRinglet(ringlet.get(), work.resolve(MakeRinglet.FOLDER), limit.multipliedBy(10)));
        }
        if (move.isPresent()) {
            results.addAll(gradeMove(move.get(), work.resolve(MakeMove.FOLDER), limit.multipliedBy(10)));
        }
        return new Points(
                results.stream().mapToInt(Result::points).sum(),
                results.stream().mapToInt(Result::possible).sum(),
                results);
    }

    private static Optional<Path> sourceOf(Exercise exercise, Path folder) {
        return Stream.of(exercise.name(), exercise.folder())
                .map(project ->
                        folder.resolve(project).resolve(ExerciseCopy.MAIN).resolve(exercise.source()))
                .filter(Files::isRegularFile)
                .findFirst();
    }

    private static Optional<Path> projectSources(Path folder) {
        return Stream.of(folder.resolve(MakeProject.FOLDER), folder)
                .map(project -> project.resolve("src"))
                .filter(each -> Files.exists(each.resolve("Node.java")))
                .findFirst();
    }

    /** A student's Raft may also have classes named Store and Sessions, but only that Raft has Node.java in "src". */
    private static Optional<Path> ringletSources(Path folder) {
        return Stream.of(folder.resolve(MakeRinglet.FOLDER), folder)
                .map(project -> project.resolve("src"))
                .filter(each -> Files.exists(each.resolve("Store.java")) && Files.exists(each.resolve("Sessions.java")))
                .filter(each -> !Files.exists(each.resolve("Node.java")))
                .findFirst();
    }

    /** A student's Raft or Ringlet may also have classes named Applier and Shards. */
    private static Optional<Path> moveFolder(Path folder) {
        return Stream.of(folder.resolve(MakeMove.FOLDER), folder)
                .filter(each -> Stream.of("Applier", "Shards").allMatch(name -> hasClass(each, name)))
                .filter(each -> Stream.of("Node", "Store").noneMatch(name -> hasClass(each, name)))
                .findFirst();
    }

    private static boolean hasClass(Path project, String name) {
        return Files.exists(project.resolve("src").resolve(name + ".java"));
    }

    private static Result grade(Exercise exercise, Path folder, Path classes, Duration limit)
            throws IOException, InterruptedException {
        Optional<Path> file = sourceOf(exercise, folder);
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
        List<String> tests =
                exercise.tests().stream().map(test -> test.asTest()).toList();
        List<String> verdicts = verdicts(Tests.class, tests, classes, limit);
        if (verdicts.size() < exercise.checks().size()) {
            return withoutPoints(
                    exercise,
                    "The test " + exercise.tests().get(verdicts.size()) + " did not end within " + limit.toSeconds()
                            + " s, or ended its process.");
        }
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < tests.size(); i++) {
            Exercise.Check check = exercise.checks().get(i);
            if (!verdicts.get(i).equals("passed " + tests.get(i))) {
                String verdict = verdicts.get(i);
                String explanation = verdict.startsWith(Tests.MISSING) ? verdict : check.explanation(verdict);
                failures.add(new Failure(check.test().toString(), explanation));
            }
        }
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

    /** Returns a result for each stage. Takes only the sources from the folder, so a changed judge has no effect. */
    private static List<Result> gradeProject(Path folder, Path work, Duration limit)
            throws IOException, InterruptedException {
        Optional<Path> sources = projectSources(folder);
        List<String> verdicts = sources.isEmpty()
                ? List.of("The folder does not have project/src/Node.java.")
                : verdicts(
                        Judge.Grading.class, List.of(sources.get().toString()), Files.createDirectories(work), limit);
        // Folders of release 1.3.0 and earlier lack this draft, and keep their possible points.
        boolean withSnapshots = sources.filter(each -> Files.exists(each.resolve("Snapshots.java")))
                .isPresent();
        List<Integer> points = Stream.of(Stage.values())
                .filter(stage -> withSnapshots || stage != Stage.SNAPSHOTS)
                .map(Stage::points)
                .toList();
        return stages(MakeProject.FOLDER, points, verdicts, limit);
    }

    /** Takes only the folder "src" from the student, so changes of the given sources have no effect. */
    private static List<Result> gradeRinglet(Path sources, Path work, Duration limit)
            throws IOException, InterruptedException {
        Path given = work.resolve("given");
        MakeRinglet.writeGiven(given);
        List<String> verdicts =
                verdicts(RingletJudge.Grading.class, List.of(sources.toString(), given.toString()), work, limit);
        return stages(MakeRinglet.FOLDER, RingletJudge.points(), verdicts, limit);
    }

    /** Takes only the folders "src" of the three projects from the student. */
    private static List<Result> gradeMove(Path folder, Path work, Duration limit)
            throws IOException, InterruptedException {
        Path ringletGiven = work.resolve("given");
        MakeRinglet.writeGiven(ringletGiven);
        List<String> arguments = Stream.of(folder, MakeMove.COURSE.resolve("given"), ringletGiven)
                .map(Path::toString)
                .toList();
        List<Integer> points =
                Stream.of(MoveStage.values()).map(MoveStage::points).toList();
        return stages(MakeMove.FOLDER, points, verdicts(MoveJudge.Grading.class, arguments, work, limit), limit);
    }

    /** @param verdicts a line for each stage that has passed, and then the lines of the first mistake */
    private static List<Result> stages(String project, List<Integer> points, List<String> verdicts, Duration limit) {
        int passed = (int) verdicts.stream().takeWhile(Judge.PASSED::equals).count();
        String mistake = passed < verdicts.size()
                ? String.join("\n", verdicts.subList(passed, verdicts.size()))
                : "The code did not end within " + limit.toSeconds() + " s, or ended its process.";
        List<Result> results = new ArrayList<>();
        for (int number = 1; number <= points.size(); number++) {
            Optional<String> problem = number <= passed
                    ? Optional.empty()
                    : Optional.of(number == passed + 1 ? mistake : "An earlier stage has not passed.");
            int possible = points.get(number - 1);
            results.add(
                    new Result(project + "-" + number, problem.isEmpty() ? possible : 0, possible, problem, List.of()));
        }
        return results;
    }

    /** Runs a program with the code of the student, and returns the verdicts that it has written in time. */
    private static List<String> verdicts(Class<?> program, List<String> arguments, Path classes, Duration limit)
            throws IOException, InterruptedException {
        Path verdicts = Files.createFile(classes.resolve("verdicts.txt"));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes + File.pathSeparator + ChangedClasses.CLASS_PATH,
                program.getName(),
                verdicts.toString()));
        command.addAll(arguments);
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

    /** The process that runs the tests of one exercise. Writes one line for each test. */
    static final class Tests {
        static final String MISSING = "The test needs a rule that is still missing. ";

        private Tests() {}

        /** @param arguments the file for the verdicts, and the tests */
        public static void main(String[] arguments) throws IOException {
            for (String test : List.of(arguments).subList(1, arguments.length)) {
                String verdict = "passed " + test;
                try {
                    NamedTests.run(Tests.class.getClassLoader(), test);
                } catch (AssertionError e) {
                    verdict = (e.getCause() instanceof UnsupportedOperationException ? MISSING : "failed ")
                            + String.valueOf(e.getMessage()).replaceAll("\\R", " ");
                }
                Files.writeString(Path.of(arguments[0]), verdict + "\n", StandardOpenOption.APPEND);
            }
        }
    }
}
