package io.ringleader.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringleader.config.HostPort;
import io.ringleader.config.Listening;
import io.ringleader.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenAddressTest {
    @ParameterizedTest
    @CsvSource({"0.0.0.0, true, false", "::, true, true"})
    void aWildcardTakesOnlyTheAddressesThatItNames(String wildcard, boolean ipv4, boolean ipv6) throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null, "There is no IPv6.");
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(ListenAddress.exactly(new InetSocketAddress(wildcard, 0)));
            int port = server.socket().getLocalPort();

            assertThat(isTaken("127.0.0.1", port)).isEqualTo(ipv4);
            assertThat(isTaken("::1", port)).isEqualTo(ipv6);
        }
    }

    @ParameterizedTest
    @CsvSource({"::, 0.0.0.0", "0.0.0.0, 0.0.0.0", "::1, ::1", "127.0.0.1, 127.0.0.1"})
    void withoutIpv6OnlyAWildcardFallsBackToIpv4(String asked, String bound) throws IOException {
        assertThat(ListenAddress.exactly(new InetSocketAddress(asked, 1), false))
                .isEqualTo(new InetSocketAddress(bound, 1));
    }

    private static boolean isTaken(String host, int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getByName(host)).close();
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1,      10.0.0.1,      0.0.0.0, 0.0.0.0",
        "[2001:db8::1], [2001:db8::1], ::,      ::",
        "10.0.0.1,      [2001:db8::1], 0.0.0.0, ::",
        "0.0.0.0,       [2001:db8::1], ::,      ::"
    })
    void aNodeListensForIpv6WhereOthersReachItByIpv6(String client, String peer, String forClients, String forPeers) {
        HostPort any = HostPort.of("0.0.0.0:1");
        NodeConfig node = new NodeConfig(
                        1,
                        HostPort.of(client + ":1"),
                        HostPort.of(peer + ":2"),
                        Path.of("data"),
                        new Listening(any, any, Optional.empty()),
                        Optional.of(any),
                        Optional.empty(),
                        true)
                .listeningAsAnnounced(ListenAddress::isOnlyIpv6);
        assertThat(node.listening().clients().get(0).host()).isEqualTo(forClients);
        assertThat(node.http().orElseThrow().host()).isEqualTo(forClients);
        assertThat(node.listening().peer().host()).isEqualTo(forPeers);
    }
}
