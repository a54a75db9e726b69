package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * {@code make exercise RULE=vote} makes a copy of the Raft code without a rule, and says what to write. This class
 * needs only the JDK and no libraries, so the reader can begin without a build.
 */
final class MakeExercise {
    private static final Path DIRECTORY = Path.of("exercise");

    private MakeExercise() {}

    /** @param arguments the name of the exercise. Without a name, lists all exercises */
    public static void main(String[] arguments) throws IOException {
        List<Exercise> exercises = Exercise.all();
        String name = arguments.length == 0 ? "" : arguments[0].strip();
        if (name.isEmpty()) {
            System.out.println("In each exercise, you write one rule of Raft. Begin with the first:");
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
        System.out.println();
        for (Exercise each : exercises) {
            String begun = Files.exists(DIRECTORY.resolve(each.name())) ? "   (begun)" : "";
            System.out.printf(
                    "  %-16s %2d min   %s (%s)%s%n", each.name(), each.minutes(), each.title(), each.section(), begun);
        }
        System.out.println();
    }

    private static void begin(List<Exercise> exercises, int number) throws IOException {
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
        exercise.task().lines().forEach(line -> System.out.println(("  " + line).stripTrailing()));
        System.out.println();
        System.out.println("Write it in the method " + exercise.method() + ", at the TODO:");
        System.out.println("  " + file + place(file));
        System.out.println("Run the tests that know this rule. They fail until the rule is there:");
        System.out.println("  mvn -f " + directory + " test");
        System.out.println(
                "A test that fails says what went wrong, and where docs/play.html shows it. The tests are in:");
        System.out.println("  " + directory.resolve("src/test/java/io/ringleader/raft"));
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
