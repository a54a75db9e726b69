package io.ringleader.net.tcp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LocalSocketsTest extends SelectorLoopHarness {
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");

    @TempDir
    private Path directory;

    private SelectorLoop listen(Path path) throws IOException {
        SelectorLoop loop = loop(LIMITS);
        network.listen(path, OWNER, TestHandler::new);
        return loop.start();
    }

    private static String echo(Path path, String text) throws IOException {
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            client.write(ByteBuffer.wrap(text.getBytes(US_ASCII)));
            ByteBuffer answer = ByteBuffer.allocate(text.length());
            while (answer.hasRemaining() && client.read(answer) >= 0) {
                // until the whole answer has arrived
            }
            return new String(answer.array(), US_ASCII);
        }
    }

    @Test
    void aSocketFileExistsAsLongAsItsLoopListens() throws Exception {
        Path path = directory.resolve("s");
        SelectorLoop loop = listen(path);
        assertThat(echo(path, "hello")).isEqualTo("hello");
        assertThat(Files.getPosixFilePermissions(path)).isEqualTo(OWNER);
        loop.close();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theSocketOfADeadProcessIsReplaced() throws Exception {
        Path path = directory.resolve("s");
        try (ServerSocketChannel dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            dead.bind(UnixDomainSocketAddress.of(path));
        }
        assertThat(path).exists();
        listen(path);
        assertThat(echo(path, "new")).isEqualTo("new");
    }

    @Test
    void otherFilesAreNeverReplaced() throws Exception {
        Path path = directory.resolve("s");
        listen(path);
        assertThatThrownBy(() -> listen(path))
                .hasMessage("Cannot listen at " + path + ": another process listens there");
        assertThat(echo(path, "first")).isEqualTo("first");
        Path file = Files.writeString(directory.resolve("f"), "precious");
        assertThatThrownBy(() -> listen(file)).hasMessageEndingWith("there is a file that is no socket");
        assertThat(file).hasContent("precious");
    }
}
