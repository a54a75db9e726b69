package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.JavaCommand;
import io.ringleader.lab.common.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Needs another process, because Java reads the settings of its cache only once. */
@Tag("slow")
class NameCacheTest {
    private static final String HOSTS = "jdk.net.hosts.file";

    /** By default, Java would keep an answer for 30 s, and a failure for 10 s. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.2 moving.test", "127.0.0.2 other.test"})
    void theProgramKeepsAnAnswerOrAFailureForTwoSeconds(String before, @TempDir Path directory) throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), before);
        Process program = new ProcessBuilder(JavaCommand.of(List.of("-D" + HOSTS + "=" + hosts), MovingName.class))
                .redirectErrorStream(true)
                .start();
        List<String> lines = program.inputReader().lines().toList();
        assertThat(Long.parseLong(lines.getLast())).isBetween(2_000L, 9_999L);
    }

    /** Runs the program. At its end, gives a name a new address, and prints after how many milliseconds Java sees the address. */
    public static final class MovingName {
        private MovingName() {}

        public static void main(String[] none) {
            Runtime.getRuntime().addShutdownHook(new Thread(MovingName::move));
            Main.main(new String[] {"proxy", "--version"});
        }

        private static void move() {
            long beganNanos = System.nanoTime();
            hasMoved();
            try {
                Files.writeString(Path.of(System.getProperty(HOSTS)), "127.0.0.3 moving.test");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Await.until("Java sees the new address", Duration.ofMinutes(1), MovingName::hasMoved);
            System.out.println(Duration.ofNanos(System.nanoTime() - beganNanos).toMillis());
        }

        private static boolean hasMoved() {
            try {
                return InetAddress.getAllByName("moving.test")[0]
                        .getHostAddress()
                        .equals("127.0.0.3");
            } catch (UnknownHostException e) {
                return false;
            }
        }
    }
}
