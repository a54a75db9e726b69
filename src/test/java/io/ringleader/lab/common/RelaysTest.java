package io.ringleader.lab.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RelaysTest {
    private static final Duration DELAY = Duration.ofMillis(100);

    @Test
    void aNewDelayAppliesToBothDirectionsOfAnOpenConnection() throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (Relays relays = new Relays();
                ServerSocket server = new ServerSocket(0, 1, host)) {
            InetSocketAddress relay =
                    relays.add(new InetSocketAddress(host, 0), new InetSocketAddress(host, server.getLocalPort()));
            try (Socket near = new Socket(host, relay.getPort());
                    Socket far = server.accept()) {
                relays.delayBy(DELAY.toNanos());
                assertThat(timeOfAByte(near, far)).isGreaterThanOrEqualTo(DELAY);
                assertThat(timeOfAByte(far, near)).isGreaterThanOrEqualTo(DELAY);
            }
        }
    }

    private static Duration timeOfAByte(Socket from, Socket to) throws IOException {
        long startNanos = System.nanoTime();
        from.getOutputStream().write(7);
        assertThat(to.getInputStream().read()).isEqualTo(7);
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
