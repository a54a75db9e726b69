package io.ringleader.lab.project;

import io.ringleader.lab.project.Schedule.Outcome;
import io.ringleader.lab.trace.HtmlTrace;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** {@code java -jar judge.jar STAGE [SEED]} compiles the folder {@code src} of a student, and judges it. */
public final class Judge {
    /** The verdict for a stage that has passed. */
    public static final String PASSED = "passed";

    public static final int SEEDS = 300;

    private static final Duration RUN_LIMIT = Duration.ofSeconds(5);
    private static final Path SOURCES = Path.of("src");
    private static final Path PICTURE = Path.of("run.html");
    private static final String USAGE = """
            Run one of these commands in the folder of the project, which contains src and judge.jar:
              java -jar judge.jar STAGE         judges all stages up to STAGE, which is 1, 2, 3 or 4
              java -jar judge.jar STAGE SEED    repeats the run with the number SEED, and draws it""";

    private Judge() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (!String.join("\n", arguments).matches("[1-4](\n\\d{1,18})?") || !Files.isDirectory(SOURCES)) {
            System.err.println(USAGE);
            System.exit(2);
        }
        int number = Integer.parseInt(arguments[0]);
        try {
            Solution solution = Solution.compile(SOURCES, Path.of("target", "judge"));
            if (arguments.length == 2) {
                repeat(solution, Stage.values()[number - 1], Long.parseLong(arguments[1]));
            } else {
                for (Stage stage : List.of(Stage.values()).subList(0, number)) {
                    judge(solution, stage);
                }
            }
        } catch (Mistake e) {
            System.out.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void judge(Solution solution, Stage stage) throws IOException, InterruptedException {
        Outcome outcome = runUntilMistake(solution, stage, SEEDS);
        if (outcome.mistake().isPresent()) {
            String advice = repeats(solution, stage, outcome)
                    ? "Repeat this run: java -jar judge.jar " + stage.number() + " " + outcome.seed()
                    : "This run does not repeat. Use only server.now() and server.random(), and change no static field.";
            throw new Mistake(draw(stage, outcome) + "\n" + advice);
        }
        System.out.println(stage.title() + " passes all " + SEEDS + " runs.");
    }

    private static void repeat(Solution solution, Stage stage, long seed) throws IOException, InterruptedException {
        Outcome outcome = run(solution, stage, seed);
        String report = draw(stage, outcome);
        if (outcome.mistake().isPresent()) {
            throw new Mistake(report);
        }
        System.out.println(report);
    }

    /**
     * Judges only the last stage, which has the faults of all stages, and draws no picture.
     *
     * @throws Mistake with the report for the student
     */
    public static void requireLastStage(Solution solution, int seeds) throws InterruptedException {
        Outcome outcome = runUntilMistake(solution, Stage.SNAPSHOTS, seeds);
        if (outcome.mistake().isPresent()) {
            throw new Mistake(verdict(Stage.SNAPSHOTS, outcome) + "\nFor its picture, run in the folder of your Raft:"
                    + " java -jar judge.jar " + Stage.SNAPSHOTS.number() + " " + outcome.seed());
        }
    }

    /** Returns the first run that fails, or otherwise the last run. */
    static Outcome runUntilMistake(Solution solution, Stage stage, int seeds) throws InterruptedException {
        Outcome outcome = run(solution, stage, 1);
        while (outcome.mistake().isEmpty() && outcome.seed() < seeds) {
            outcome = run(solution, stage, outcome.seed() + 1);
        }
        return outcome;
    }

    /** Returns whether the seed gives the same failed run again. An endless loop is not tried again. */
    static boolean repeats(Solution solution, Stage stage, Outcome failed) throws InterruptedException {
        return failed.mistake().orElseThrow().startsWith(Watchdog.ENDLESS)
                || run(solution, stage, failed.seed()).equals(failed);
    }

    private static Outcome run(Solution solution, Stage stage, long seed) throws InterruptedException {
        return Watchdog.run(new Schedule(solution, stage, seed), RUN_LIMIT);
    }

    /** Writes the picture, and returns the report for the student. */
    private static String draw(Stage stage, Outcome outcome) throws IOException {
        try (Writer out = Files.newBufferedWriter(PICTURE)) {
            HtmlTrace.write(outcome.events(), "Your Raft, seed " + outcome.seed(), "server", out);
        }
        return verdict(stage, outcome) + "\nOpen the picture in a browser: "
                + PICTURE.toAbsolutePath().toUri();
    }

    private static String verdict(Stage stage, Outcome outcome) {
        return stage.title()
                + outcome.mistake()
                        .map(mistake -> " fails with seed " + outcome.seed() + ".\n  " + mistake)
                        .orElse(" passes with seed " + outcome.seed() + ".");
    }

    /** The process of {@code make grade}. Writes the line {@link #PASSED} for each stage, up to the first mistake. */
    public static final class Grading {
        private Grading() {}

        /** @param arguments the file for the verdicts, which must exist, and the folder with the sources */
        public static void main(String[] arguments) throws IOException, InterruptedException {
            Path verdicts = Path.of(arguments[0]);
            try {
                Solution solution = Solution.compile(Path.of(arguments[1]), verdicts.resolveSibling("classes"));
                for (Stage stage : Stage.values()) {
                    Outcome outcome = runUntilMistake(solution, stage, SEEDS);
                    if (outcome.mistake().isPresent()) {
                        throw new Mistake(verdict(stage, outcome));
                    }
                    Files.writeString(verdicts, PASSED + "\n", StandardOpenOption.APPEND);
                }
            } catch (Mistake e) {
                Files.writeString(verdicts, e.getMessage(), StandardOpenOption.APPEND);
            }
        }
    }
}
