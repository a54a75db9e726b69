package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.movejudge.MoveParts;
import io.ringleader.lab.movejudge.MoveStage;
import io.ringleader.lab.project.StudentCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A solution of the project "Move the keys".
 *
 * @param applier the folder with the solution's Applier
 * @param shards the folder with its Shards
 * @param says a regular expression for a part of the judge's report; empty for a right solution
 * @param edits pairs of an old and a new text
 */
record MoveSolution(MoveStage stage, String name, Path applier, Path shards, String says, List<String> edits) {
    static final Path DRAFT = MakeMove.COURSE.resolve("src");
    static final Path PUSH = Path.of("src/test/resources/move/push");
    static final Path PULL = Path.of("src/test/resources/move/pull");

    static MoveSolution right(MoveStage stage, String name, Path applier, Path shards) {
        return new MoveSolution(stage, name, applier, shards, "", List.of());
    }

    /** Returns the solution of the hints with a mistake. */
    static MoveSolution wrong(MoveStage stage, String name, String says, String... edits) {
        return new MoveSolution(stage, name, PUSH, PUSH, says, List.of(edits));
    }

    /**
     * Compiles all solutions at once, which saves seconds. For this, the classes of each solution get its number.
     *
     * @param sources has a solution of "Build Ringlet", and gets the other sources
     */
    static Map<MoveSolution, MoveParts> compile(List<MoveSolution> solutions, Path sources)
            throws IOException, ReflectiveOperationException {
        MakeRinglet.writeGiven(sources);
        for (int number = 0; number < solutions.size(); number++) {
            for (var source : solutions.get(number).sources().entrySet()) {
                MakeRinglet.writeAll(
                        Map.of(numbered(source.getKey(), number), numbered(source.getValue(), number)), sources);
            }
        }
        ClassLoader loader = StudentCode.compile(List.of(sources), List.of(), sources.resolveSibling("classes"));
        Map<MoveSolution, MoveParts> parts = new HashMap<>();
        for (int number = 0; number < solutions.size(); number++) {
            Class<?> type = loader.loadClass(numbered("JudgedMoves", number));
            parts.put(solutions.get(number), (MoveParts) type.getConstructor().newInstance());
        }
        return parts;
    }

    private static String numbered(String text, int number) {
        return text.replaceAll("(?<!Write )\\b(Applier|Shards|JudgedMoves)\\b", "$1" + number);
    }

    private Map<String, String> sources() throws IOException {
        Map<String, String> sources = MakeRinglet.read(MakeMove.COURSE.resolve("given"));
        sources.put("Applier.java", MakeRinglet.read(applier).get("Applier.java"));
        sources.put("Shards.java", MakeRinglet.read(shards).get("Shards.java"));
        return edit(sources, edits.toArray(String[]::new));
    }

    /** Writes the Raft from Figure 2, as a student's folder "src" has it. */
    static void writeRaft(Path folder, String... edits) throws IOException {
        Map<String, String> sources = MakeRinglet.read(Path.of("src/lab/course/project"));
        sources.putAll(MakeRinglet.read(Path.of("src/test/resources/project/figure2")));
        MakeRinglet.writeAll(edit(sources, edits), folder);
    }

    /** @param edits pairs of an old and a new text */
    static Map<String, String> edit(Map<String, String> sources, String... edits) {
        for (int i = 0; i < edits.length; i += 2) {
            String right = edits[i];
            String wrong = edits[i + 1];
            assertThat(String.join("", sources.values())).containsOnlyOnce(right);
            sources.replaceAll((_, source) -> source.replace(right, wrong));
        }
        return sources;
    }

    @Override
    public String toString() {
        return name;
    }
}
