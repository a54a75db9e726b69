package io.ringleader.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.Main;
import io.ringleader.cli.serve.Launch;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeCommandTest {
    @Test
    void aNodeRunsWithTheJavaOfThisProcess() {
        assertThat(NodeCommand.of(Path.of("some/cluster.toml"), 3, 4))
                .startsWith(System.getProperty("java.home") + "/bin/java")
                .containsSubsequence("-cp", System.getProperty("java.class.path"), Main.class.getName())
                .endsWith("serve", "--config", "some/cluster.toml", "--node", "4", "--exit-with-parent")
                .noneMatch(argument -> argument.startsWith("-javaagent") || argument.startsWith("-agent"));
    }

    @Test
    void theNodesOfOneMachineShareItsMemory() {
        assertThat(NodeCommand.heapFlags(List.of("-XX:MaxRAMPercentage=60"), 3_000, 3))
                .containsExactly("-Xmx1000m");
        assertThat(NodeCommand.heapFlags(List.of("-Xms256m"), 600, 3))
                .as("the initial heap is not larger than the maximum")
                .containsExactly("-Xmx200m", "-Xms8m");
    }

    @Test
    void theNodesShareTheHeapThatTheLauncherHasChosen() {
        System.setProperty(Launch.SHARED_HEAP, "900");
        try {
            assertThat(NodeCommand.sharedHeapMiB()).isEqualTo(900);
        } finally {
            System.clearProperty(Launch.SHARED_HEAP);
        }
    }

    @Test
    void aHeapSizeGivenByAFlagIsKept() {
        assertThat(NodeCommand.heapFlags(List.of("-Xmx1g"), 1_024, 3)).isEmpty();
    }
}
