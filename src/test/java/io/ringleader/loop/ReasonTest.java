package io.ringleader.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import io.ringleader.JavaCommand;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReasonTest {
    @Test
    void everyExceptionHasAReasonInWords() {
        assertThat(Reason.of(new AccessDeniedException("/data")))
                .isEqualTo("/data: permission denied to user " + System.getProperty("user.name"));
        assertThat(Reason.of(new NoSuchFileException("/data"))).isEqualTo("/data: there is no such file or directory");
        assertThat(Reason.of(new FileSystemException("/data", null, "Is a directory")))
                .isEqualTo("/data: Is a directory");
        assertThat(Reason.of(new UnresolvedAddressException())).isEqualTo("the host name is unknown");
        assertThat(Reason.of(new IOException())).isEqualTo("IOException");
        assertThat(Reason.of(new IOException("Broken pipe"))).isEqualTo("Broken pipe");
    }

    @Test
    void anAddressOfIpv6AtASocketWithoutIpv6NamesTheCause() throws IOException {
        try (ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.INET)) {
            Exception failure = catchException(() -> channel.bind(new InetSocketAddress("::1", 0)));
            assertThat(Reason.of(failure)).isEqualTo("this machine has no IPv6, so use an IPv4 address");
        }
    }

    /** Only the text of the JDK's exception names this cause, and that text changes between releases. */
    @Test
    void aBlockingSocketWithoutIpv6NamesTheCause() throws IOException {
        Process java = new ProcessBuilder(JavaCommand.of(List.of("-Djava.net.preferIPv4Stack=true"), Binder.class))
                .redirectErrorStream(true)
                .start();
        assertThat(java.inputReader().lines()).contains("this machine has no IPv6, so use an IPv4 address");
    }

    static final class Binder {
        static void main() {
            try (Socket socket = new Socket()) {
                socket.bind(new InetSocketAddress("::1", 0));
            } catch (IOException e) {
                IO.println(Reason.of(e));
            }
        }
    }
}
