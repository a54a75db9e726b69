package io.ringleader.lab.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Runs tests that are written in JavaScript. */
public final class NodeJs {
    private NodeJs() {}

    /** Skips the calling test if Node.js is missing. */
    public static void requireThatTestsPass(String file) throws IOException, InterruptedException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "node"))),
                "There is no Node.js. Put Node.js 26 or newer on the PATH.");

        Process node =
                new ProcessBuilder("node", file).redirectErrorStream(true).start();
        String report = new String(node.getInputStream().readAllBytes(), UTF_8);

        assertThat(node.waitFor()).as(report).isZero();
    }
}
