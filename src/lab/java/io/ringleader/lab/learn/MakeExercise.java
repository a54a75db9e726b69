package io.ringleader.lab.learn;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;

/**
 * {@code make exercise RULE=vote} makes a copy of the code without a rule, and says what to write. This class needs only
 * the JDK and no libraries, so the reader can begin the exercises of Raft without a build.
 */
final class MakeExercise {
    private static final Path DIRECTORY = Path.of("exercise");
    private static final String RUNS = "io.ringleader.lab.learn.DamageRuns";

    private MakeExercise() {}

    /** @param arguments the name of the exercise. Without a name, lists all exercises */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<Exercise> exercises = Exercise.all();
        String name = arguments.length == 0 ? "" : arguments[0].strip();
        if (name.isEmpty()) {
            System.out.println("In each exercise, you write one rule. Begin with the first:");
            list(exercises);
            System.out.println(
                    "Start one with: make exercise RULE=" + exercises.get(0).name());
            return;
        }
        for (int i = 0; i < exercises.size(); i++) {
            if (exercises.get(i).name().equals(name)) {
                begin(exercises, i);
                return;
            }
        }
        System.out.println("There is no exercise \"" + name + "\". RULE can be one of:");
        list(exercises);
        System.exit(2);
    }

    private static void list(List<Exercise> exercises) {
        list(
                "The first evening: Raft",
                exercises.stream().filter(Exercise::isOfRaft).toList());
        list(
                "The second evening: from Raft to a database",
                exercises.stream().filter(each -> !each.isOfRaft()).toList());
        System.out.println();
    }

    private static void list(String heading, List<Exercise> exercises) {
        System.out.printf("%n%s%n", heading);
        for (Exercise each : exercises) {
            String begun = Files.exists(DIRECTORY.resolve(each.name())) ? "   (begun)" : "";
            System.out.printf(
                    "  %-16s %2d min   %s (%s)%s%n", each.name(), each.minutes(), each.title(), each.section(), begun);
        }
    }

    private static void begin(List<Exercise> exercises, int number) throws IOException, InterruptedException {
        Exercise exercise = exercises.get(number);
        Path directory = DIRECTORY.resolve(exercise.name());
        boolean isNew = !Files.exists(directory);
        if (isNew) {
            ExerciseCopy.write(exercise.name(), List.of(exercise), directory);
        }
        Path original = Path.of("src/main/java").resolve(exercise.source());
        Path file = directory.resolve(original);
        System.out.printf(
                "Exercise %d of %d: %s. Paper: %s. Time: about %d minutes.%n%n",
                number + 1, exercises.size(), exercise.title(), exercise.section(), exercise.minutes());
        if (isNew && !exercise.isOfRaft()) {
            Path jar = ExerciseCopy.copyJar(ExerciseCopy.JAR, DIRECTORY);
            System.out.printf(
                    "Your copy of %s is a naive draft. Ringleader now runs with this draft:%n%n", exercise.folder());
            printIndented(damage(exercise, directory, jar.toString(), Path.of("target/drafts", exercise.name())));
            System.out.printf("Your task:%n%n");
        }
        printIndented(exercise.task());
        List<String> methods =
                exercise.holes().stream().map(hole -> hole.method().toString()).toList();
        System.out.println("Write it in the method" + (methods.size() == 1 ? " " : "s ") + String.join(", ", methods)
                + ", at the TODO:");
        System.out.println("  " + file + place(file));
        System.out.println("Run the tests that know this rule. They fail until the rule is there:");
        System.out.println("  mvn -f " + directory + " test");
        System.out.println("A test that fails says what went wrong"
                + (exercise.isOfRaft() ? ", and where docs/play.html shows it" : "") + ". The tests are in:");
        System.out.println("  "
                + directory
                        .resolve(ExerciseCopy.TEST)
                        .resolve(exercise.source())
                        .getParent());
        System.out.println("When all tests pass, compare your code with the original:");
        System.out.println("  " + original);
        if (number + 1 < exercises.size()) {
            System.out.println("The next exercise:");
            System.out.println(
                    "  make exercise RULE=" + exercises.get(number + 1).name());
        }
        if (!isNew) {
            System.out.printf("%nThe directory %s existed already, so nothing in it was changed.%n", directory);
            System.out.println("To begin this exercise again, delete the directory first: rm -r " + directory);
        }
    }

    private static void printIndented(String text) {
        text.lines().forEach(line -> System.out.println(("  " + line).stripTrailing()));
        System.out.println();
    }

    /**
     * Runs the product with the draft in the copy of an exercise, and returns the story of the run.
     *
     * @param product the class path with all other classes
     * @param classes a directory for the compiled draft
     */
    static String damage(Exercise exercise, Path copy, String product, Path classes)
            throws IOException, InterruptedException {
        Path draft = copy.resolve(ExerciseCopy.MAIN).resolve(exercise.source());
        Path runs = copy.resolve(ExerciseCopy.TEST).resolve(RUNS.replace('.', '/') + ".java");
        String[] arguments = {"-proc:none", "-cp", product, "-d", classes.toString(), draft.toString(), runs.toString()
        };
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments) != 0) {
            throw new IllegalStateException(draft + " does not compile. The messages above say why.");
        }
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process run = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classes + File.pathSeparator + product,
                        RUNS,
                        exercise.name())
                .redirectErrorStream(true)
                .start();
        String story = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (run.waitFor() != 0) {
            throw new IllegalStateException("The run with " + draft + " has failed:\n" + story);
        }
        return story;
    }

    /**
     * Returns the line of the task, for example {@code :42}, to append it to the name of the file. Returns an empty
     * text if the reader has removed the task.
     */
    private static String place(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).contains("// TODO ")) {
                return ":" + (i + 1);
            }
        }
        return "";
    }
}
