package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the tests of the scripts that judge lessons, levels and incidents. These scripts draw nothing, so they need no browser. */
@Tag("long")
class PlayModelIT {
    @Test
    void theTestsInJavaScriptPass() throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "node"))),
                "There is no Node.js. \"src/lab/bin/install.sh node\" installs it.");
        BuiltPage.assumeThatItIsNew();

        Process node = new ProcessBuilder("node", "src/test/resources/play/model.test.js")
                .redirectErrorStream(true)
                .start();
        String report = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(node.waitFor()).as(report).isZero();
    }
}
