package io.ringleader.lab.ringletjudge;

import io.ringleader.lab.project.Judge;
import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.project.StudentCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import javax.tools.JavaFileObject;

/** {@code java -jar judge.jar STAGE} compiles the folders {@code src} and {@code given} of a student, and judges them. */
public final class RingletJudge {
    private record Stage(String title, int points) {}

    private static final List<Stage> STAGES = List.of(
            new Stage("the store", 10),
            new Stage("the sessions", 10),
            new Stage("the router", 15),
            new Stage("expiry", 15),
            new Stage("a sixth node", 10));

    private static final String USAGE = """
            Run one of these commands in the folder of the project, which contains src, given and judge.jar:
              java -jar judge.jar STAGE             judges all stages up to STAGE, which is 1, 2, 3, 4 or 5
              java -jar judge.jar STAGE only        skips the earlier stages
              java -jar judge.jar cluster [PORT]    runs your cluster for telnet, at the ports from 7210 or PORT on""";

    private final Parts parts;
    private final Path work;
    private final List<? extends JavaFileObject> texts;

    /**
     * Compiles the student's code.
     *
     * @param work a directory for the classes, and for the data of nodes
     * @throws Mistake if the code does not compile
     */
    public RingletJudge(Path sources, Path given, Path work) throws IOException {
        this.work = work;
        texts = StudentCode.sources(List.of(sources, given));
        ClassLoader loader = StudentCode.compile(List.of(sources, given), List.of(), classes());
        try {
            parts = loader.loadClass("JudgedParts")
                    .asSubclass(Parts.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | ClassCastException _) {
            throw new Mistake("The file JudgedParts.java is missing or changed. Restore the folder " + given + ".");
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path sources = Path.of("src");
        Path given = Path.of("given");
        if (!String.join("\n", arguments).matches("[1-5](\nonly)?|cluster(\n\\d{1,5})?")
                || !Files.isDirectory(sources)
                || !Files.isDirectory(given)) {
            System.err.println(USAGE);
            System.exit(2);
        }
        try {
            if (arguments[0].equals("cluster")) {
                int port = arguments.length == 2 ? Integer.parseInt(arguments[1]) : 7210;
                RingletJudge judge = new RingletJudge(sources, given, Path.of("target", "cluster-" + port));
                Console.run(judge.classes(), judge.work.resolve("nodes"), port);
                return;
            }
            RingletJudge judge = new RingletJudge(sources, given, Path.of("target", "judge"));
            int last = Integer.parseInt(arguments[0]);
            int first = arguments.length == 2 ? last : 1;
            for (int stage = first; stage <= last; stage++) {
                judge.judge(stage, step -> System.out.println("  " + step));
                System.out.println(title(stage) + " passes.");
            }
        } catch (Mistake e) {
            System.out.println(e.getMessage());
            System.exit(1);
        }
        System.exit(0); // the student's code may have started threads
    }

    /** Returns the points of the stages, in their order. */
    public static List<Integer> points() {
        return STAGES.stream().map(Stage::points).toList();
    }

    /**
     * Judges one stage, which assumes that the earlier stages pass.
     *
     * @param progress hears of the steps of stage 5
     * @throws Mistake with the report for the student
     */
    public void judge(int stage, Consumer<String> progress) throws IOException, InterruptedException {
        try {
            switch (stage) {
                case 1 -> {
                    ClockSearch.judge(texts, "Store");
                    StoreRun.judge(parts);
                }
                case 2 -> {
                    ClockSearch.judge(texts, "Sessions");
                    SessionsRun.judge(parts);
                }
                case 3 -> RouterRun.judge(parts);
                case 4 -> {
                    ClockSearch.judge(texts, "Store");
                    ExpiryRun.judge(parts);
                }
                default -> JoinRun.judge(parts, classes(), work.resolve("nodes"), progress);
            }
        } catch (Mistake e) {
            throw new Mistake(title(stage) + " fails " + e.getMessage()
                    + "\nREADME.md has the promises of this stage, and hints at its end.");
        }
    }

    private Path classes() {
        return work.resolve("classes");
    }

    private static String title(int stage) {
        return "Stage " + stage + " (" + STAGES.get(stage - 1).title() + ")";
    }

    /** The process of {@code make grade}. Writes the line {@link Judge#PASSED} for each stage, up to the first mistake. */
    public static final class Grading {
        private Grading() {}

        /** @param arguments the file for the verdicts, which must exist, and the folders "src" and "given" */
        public static void main(String[] arguments) throws IOException, InterruptedException {
            Path verdicts = Path.of(arguments[0]);
            try {
                RingletJudge judge = new RingletJudge(
                        Path.of(arguments[1]), Path.of(arguments[2]), verdicts.resolveSibling("judge"));
                for (int stage = 1; stage <= STAGES.size(); stage++) {
                    judge.judge(stage, step -> {});
                    Files.writeString(verdicts, Judge.PASSED + "\n", StandardOpenOption.APPEND);
                }
            } catch (Mistake e) {
                Files.writeString(verdicts, e.getMessage(), StandardOpenOption.APPEND);
            }
            System.exit(0); // the student's code may have started threads
        }
    }
}
