package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.it.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchCommandTest extends CommandHarness {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--servers nonsense     | --servers: \"nonsense\" is not an address.",
                "--connections 0        | --connections is 0 but must be 1 to 20000.",
                "--pipeline 5000        | --pipeline is 5000 but must be 1 to 4096.",
                "--threads 51           | --threads is 51 but must be 1 to the number of connections, 50.",
                "--keys 0               | --keys is 0 but must be 1 to",
                "--value-bytes 1-2-3    | --value-bytes is \"1-2-3\" but must be a number, or two such as 10-1000.",
                "--value-bytes x        | --value-bytes is \"x\" but must be",
                "--value-bytes 10-5     | --value-bytes is 5 but must be 10 to 1048576.",
                "--value-bytes 2000000  | --value-bytes is 2000000 but must be 0 to 1048576.",
                "--get-ratio 1.5        | --get-ratio is 1.5 but must be 0 to 1.",
                "--seconds 0            | --seconds is 0.0 but must be more than 0.",
                "--rate -1              | --rate is -1.0 but must not be negative.",
                "--distribution normal  | Invalid value for option '--distribution': expected one of",
                "--protocol http        | Invalid value for option '--protocol': expected one of"
            })
    void aWrongOptionIsAnsweredWithAValidOne(String options, String message) {
        assertThat(run(("bench " + options).split(" "))).isEqualTo(2);
        assertThat(err.toString()).startsWith(message);
    }

    /** The name is too long for DNS, so the system refuses it without asking a server. */
    @Test
    void anUnknownHostIsNamed() {
        String host = "x".repeat(64);
        assertThat(run("bench", "--servers", host + ":1")).isEqualTo(2);
        assertThat(err.toString()).startsWith("the host of --servers " + host + " is not known.");
    }

    @Test
    void aProcessThatDoesNotRunIsNamed() {
        assertThat(run("bench", "--pids", "2147483647", "--servers", "127.0.0.1:" + Ports.free()))
                .isEqualTo(1);
        assertThat(err.toString()).startsWith("ringleader: the processor time of process 2147483647 cannot be read.");
    }

    @Test
    void aResultBeginsANewLineOfACsvFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("results.csv"), "a row without a line end");
        try (ScriptedServer server = new ScriptedServer(request -> "END")) {
            String options =
                    "bench --connections 1 --threads 1 --get-ratio 1 --seconds 0.05 --warmup-seconds 0 --servers ";
            assertThat(run((options + server.target().name() + " --csv " + file).split(" ")))
                    .isZero();
        }
        assertThat(Files.readString(file)).startsWith("a row without a line end\n");
    }
}
