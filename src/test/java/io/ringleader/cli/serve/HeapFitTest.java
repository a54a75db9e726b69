package io.ringleader.cli.serve;

import static io.ringleader.process.Machine.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.HeapLimits;
import io.ringleader.process.HeapFit;
import io.ringleader.process.Machine;
import io.ringleader.process.Sizing;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The advice that a node in a small container gives. */
class HeapFitTest {
    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"", "-m 64", "-c 1024", "-m 64 -c 20000", "-m 1024 --cache-prefix=", "-I 2m -c 500"})
    void aSmallContainerIsToldOneSizeThatEndsTheWarning(String options) {
        String warning = warning(128, "", options).orElseThrow();
        long advisedMiB = Long.parseLong(warning.replaceFirst(".* container (\\d+) MiB.*", "$1"));

        assertThat(warning).containsOnlyOnce("container");
        assertThat(warning(advisedMiB, warning, options)).isEmpty();
    }

    @Test
    void theDefaultNumberOfClientsCausesNoWarning() {
        assertThat(warning(256, "", "")).isEmpty();
        assertThat(warning(256, "", "-c 5000").orElseThrow()).contains("clients instead of 5000");
    }

    /** @param advice a text whose {@code -Xmx}, if it has one, the node gets */
    private Optional<String> warning(long containerMiB, String advice, String options) {
        Machine machine = new Machine(containerMiB * MIB);
        String words = "--data " + data + " " + options;
        String flags = new Launch(machine, List.of(advice.split(" ")), machine.memoryBytes())
                .choose(("serve " + words).split(" "))
                .heapFlags();
        long heapBytes = Machine.lastSize(List.of((flags + " " + advice).split(" ")), "-Xmx")
                .orElseThrow();
        Sizing sizing = Stream.of(Sizing.values())
                .filter(each -> flags.contains(each.javaFlag()))
                .findAny()
                .orElse(Sizing.NONE);
        ServeCommand serve = CommandLine.populateCommand(new ServeCommand(), words.split(" "));
        HeapLimits heap = HeapLimits.of(serve.single.config(), SingleNode.ID);
        return new HeapFit(sizing.adapt(heap), heapBytes, heap.written(), sizing, 0).warning(machine);
    }
}
