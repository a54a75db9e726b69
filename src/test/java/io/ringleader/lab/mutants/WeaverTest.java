package io.ringleader.lab.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WeaverTest {
    @TempDir
    Path directory;

    @Tag("check")
    @Test
    void severalMutantsOfOneMethodCompile() throws IOException {
        weave("vote-forgotten-on-restart", "term-not-persisted", "vote-before-its-fsync", "conflicting-entry-kept");

        try (Stream<Path> classes = Files.list(directory.resolve("io/ringleader/raft"))) {
            assertThat(classes.map(each -> each.getFileName().toString()))
                    .contains("RaftState.class", "Message.class", "Replication.class", "Invariants.class")
                    .doesNotContain("Raft.class");
        }
    }

    @Tag("long")
    @Test
    void allFaultsOfThePastCompileTogether() throws IOException {
        Weaver.weaveFaults(Mutant.faults(), ChangedClasses.CLASS_PATH, directory);

        assertThat(directory.resolve("io/ringleader/gateway/routing/BatchFailures.class"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("old-commands-take-effect-after-a-stop");
        assertThat(directory.resolve("io/ringleader/gateway/routing/PartitionQueue.class"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("results-of-gat-fill-the-memory");
    }

    @Test
    void anUnknownMutantIsRefused() {
        assertThatThrownBy(() -> weave("three-votes-in-one-term"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("There is no mutant \"three-votes-in-one-term\" in [vote-before-its-fsync, ");
    }

    private void weave(String... names) throws IOException {
        Weaver.weave(List.of(names), ChangedClasses.CLASS_PATH, directory);
    }
}
