package io.ringleader.lab.movejudge;

import io.ringleader.lab.movejudge.Runs.Outcome;
import io.ringleader.lab.project.Judge;
import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.project.Solution;
import io.ringleader.lab.project.StudentCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code java -jar judge.jar STAGE [SEED]} compiles a student's three projects, and judges them together. */
public final class MoveJudge {
    private static final Duration RUN_LIMIT = Duration.ofSeconds(15);

    /** {@code -Dmove.seeds=3000} sets the number of runs of each stage. */
    private static final Optional<Integer> SEEDS = Optional.ofNullable(Integer.getInteger("move.seeds"));

    private static final String USAGE = """
            Run one of these commands in the folder of the project, which contains src, given and judge.jar:
              java -jar judge.jar STAGE         judges all stages up to STAGE, which is 1, 2 or 3
              java -jar judge.jar STAGE SEED    repeats the run with the number SEED, and shows what your code prints""";

    private final MoveParts parts;
    private final Path raftSources;
    private final Path work;

    /**
     * Compiles the student's code, except the Raft.
     *
     * @param folder the student's folder of this project. The folders of the other two projects are beside it
     * @param library has the Raft library, without which Ringlet's sources do not compile
     * @throws Mistake if the code does not compile
     */
    private MoveJudge(Path folder, Path given, Path ringletGiven, Path library, Path work) throws IOException {
        this.work = work;
        raftSources = folder.resolve("../project/src");
        Path ringlet = folder.resolve("../ringlet/src");
        List<Path> folders = List.of(folder.resolve("src"), ringlet, given, ringletGiven);
        for (Path each : List.of(ringlet, ringletGiven, library)) {
            if (!Files.exists(each)) {
                throw new Mistake("There is no " + each + ". This project needs your whole folder \"ringlet\" of"
                        + " \"Build Ringlet\" beside its own folder.");
            }
        }
        ClassLoader loader = StudentCode.compile(folders, List.of(library), work.resolve("classes"));
        try {
            parts = loader.loadClass("JudgedMoves")
                    .asSubclass(MoveParts.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | ClassCastException _) {
            throw new Mistake("The file JudgedMoves.java is missing or changed. Restore the folder \"given\".");
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (!String.join("\n", arguments).matches("[123](\n\\d{1,18})?")
                || !Files.isDirectory(Path.of("src"))
                || !Files.isDirectory(Path.of("given"))) {
            System.err.println(USAGE);
            System.exit(2);
        }
        List<MoveStage> stages = List.of(MoveStage.values()).subList(0, Integer.parseInt(arguments[0]));
        try {
            MoveJudge judge = new MoveJudge(
                    Path.of(""),
                    Path.of("given"),
                    Path.of("../ringlet/given"),
                    Path.of("../ringlet/judge.jar"),
                    Path.of("target", "judge"));
            if (arguments.length == 2) {
                repeat(judge.runs(stages.getLast()), Long.parseLong(arguments[1]));
            } else {
                for (MoveStage stage : stages) {
                    judge.judge(stage);
                }
            }
        } catch (Mistake e) {
            System.out.println(e.getMessage());
            System.exit(1);
        }
        System.exit(0); // the student's code may have started threads
    }

    /** The Raft has a class loader of its own, because Ringlet has a class Node, too. */
    private Runs runs(MoveStage stage) throws IOException {
        Optional<Solution> raft = stage == MoveStage.OWN_RAFT
                ? Optional.of(Solution.compile(raftSources, work.resolve("raft")))
                : Optional.empty();
        return new Runs(parts, stage, raft, RUN_LIMIT);
    }

    /** Judges a Raft alone first, because its own judge finds its mistakes sooner, and explains them better. */
    private static Outcome untilMistake(Runs runs) throws InterruptedException {
        if (runs.raft().isPresent()) {
            try {
                StudentCode.silently(() -> {
                    Judge.requireLastStage(runs.raft().get(), SEEDS.orElse(Judge.SEEDS));
                    return null;
                });
            } catch (Mistake e) {
                throw new Mistake(
                        runs.stage().title() + " fails, because your Raft fails its own judge.\n" + e.getMessage());
            }
        }
        return runs.untilMistake(SEEDS.orElse(runs.stage().seeds()));
    }

    private void judge(MoveStage stage) throws IOException, InterruptedException {
        Runs runs = runs(stage);
        Outcome outcome = untilMistake(runs);
        if (outcome.mistake().isPresent()) {
            String advice = runs.repeats(outcome)
                    ? "Repeat this run with your prints: java -jar judge.jar " + stage.number() + " " + outcome.seed()
                    : "This run does not repeat. Use no real clock, thread, random number or static field.";
            throw new Mistake(report(outcome) + "\n" + advice);
        }
        System.out.println(stage.title() + " passes all " + outcome.seed() + " runs.");
    }

    private static void repeat(Runs runs, long seed) throws IOException, InterruptedException {
        Outcome outcome = runs.run(seed);
        if (outcome.mistake().isPresent()) {
            throw new Mistake(report(outcome));
        }
        System.out.println(report(outcome));
    }

    /** Also writes the pictures. */
    private static String report(Outcome outcome) throws IOException {
        StringBuilder report = new StringBuilder(outcome.verdict());
        for (Path picture : outcome.draw(Path.of(""))) {
            report.append("\nOpen the picture in a browser: ")
                    .append(picture.toAbsolutePath().toUri());
        }
        return report.toString();
    }

    /** The process of {@code make grade}. Writes the line {@link Judge#PASSED} for each stage, up to the first mistake. */
    public static final class Grading {
        private Grading() {}

        /**
         * @param arguments the file for the verdicts, which must exist, the student's folder, and the folders "given" of
         *     this project and of Ringlet
         */
        public static void main(String[] arguments) throws IOException, InterruptedException {
            Path verdicts = Path.of(arguments[0]);
            try {
                MoveJudge judge = new MoveJudge(
                        Path.of(arguments[1]),
                        Path.of(arguments[2]),
                        Path.of(arguments[3]),
                        StudentCode.judge(),
                        verdicts.resolveSibling("judge"));
                for (MoveStage stage : MoveStage.values()) {
                    Outcome outcome = untilMistake(judge.runs(stage));
                    if (outcome.mistake().isPresent()) {
                        throw new Mistake(outcome.verdict());
                    }
                    Files.writeString(verdicts, Judge.PASSED + "\n", StandardOpenOption.APPEND);
                }
            } catch (Mistake e) {
                Files.writeString(verdicts, e.getMessage(), StandardOpenOption.APPEND);
            }
            System.exit(0); // the student's code may have started threads
        }
    }
}
