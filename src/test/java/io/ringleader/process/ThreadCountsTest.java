package io.ringleader.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadCountsTest {
    @ParameterizedTest
    @CsvSource({
        // processors, loop_threads, socket_threads, and the threads that follow from them
        "3, 0, 0, 1, 0",
        "4, 0, 0, 3, 2",
        "8, 0, 0, 3, 4",
        "64, 0, 0, 3, 8",
        "2, 3, 0, 3, 0",
        "8, 1, 0, 1, 0",
        "8, 0, 1, 3, 0",
        "2, 0, 5, 1, 5"
    })
    void aNodeChoosesTheThreadsThatItsSettingsLeaveOpen(
            int processors, int loopThreads, int socketThreads, int loops, int socketLoops, @TempDir Path directory)
            throws IOException, ConfigException {
        Path file = Files.writeString(directory.resolve("cluster.toml"), """
                [cluster]
                name = "threads"
                replicas = 1
                [limits]
                loop_threads = %d
                socket_threads = %d
                [[node]]
                id = 1
                client = "127.0.0.1:1"
                peer = "127.0.0.1:2"
                data = "data"
                """.formatted(loopThreads, socketThreads));
        assertThat(ThreadCounts.of(ConfigFile.load(file).limits(), processors))
                .isEqualTo(new ThreadCounts(loops, socketLoops));
    }
}
