package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.ringletjudge.RingletJudge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Our solution of the project "Build Ringlet", with changes in one file.
 *
 * @param says a part of the judge's report; empty for a right solution
 * @param edits pairs of an old and a new text
 */
record RingletSolution(int stage, String name, String says, String file, List<String> edits) {
    static RingletSolution ours(int stage) {
        return right(stage, "our solution", "Store.java");
    }

    static RingletSolution right(int stage, String name, String file, String... edits) {
        return new RingletSolution(stage, name, "", file, List.of(edits));
    }

    static RingletSolution wrong(int stage, String name, String says, String... edits) {
        String file = List.of("Store", "Sessions", "Router", "Store", "Join").get(stage - 1) + ".java";
        return new RingletSolution(stage, name, says, file, List.of(edits));
    }

    void write(Path folder) throws IOException {
        Map<String, String> drafts = MakeRinglet.ringlet();
        drafts.keySet().retainAll(List.of("Store.java", "Sessions.java", "Router.java"));
        drafts.put("Join.java", Files.readString(Path.of("src/lab/course/ringlet/src/Join.java")));
        Map<String, String> sources = Edits.apply(Path.of("src/test/resources/ringlet/solution.edits"), drafts);
        for (int i = 0; i < edits.size(); i += 2) {
            assertThat(sources.get(file)).containsOnlyOnce(edits.get(i));
            sources.put(file, sources.get(file).replace(edits.get(i), edits.get(i + 1)));
        }
        MakeRinglet.writeAll(sources, folder);
    }

    RingletJudge compile(Path directory) throws IOException {
        write(directory.resolve("src"));
        MakeRinglet.writeGiven(directory.resolve("given"));
        return new RingletJudge(directory.resolve("src"), directory.resolve("given"), directory.resolve("target"));
    }

    @Override
    public String toString() {
        return "stage " + stage + ": " + name;
    }
}
