package io.ringleader.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalAddressTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, true",
        "127.0.0.6, true",
        "::1, true",
        "::ffff:127.0.0.1, true",
        "10.0.0.127, false",
        "::ffff:10.0.0.1, false",
        "::127.0.0.1, false",
        "fe80::1, false",
        "0.0.0.0, false"
    })
    void onlyLoopbackAddressesAreLocal(String host, boolean isLocal) {
        assertThat(TcpConnection.isLocal(new InetSocketAddress(host, 1))).isEqualTo(isLocal);
    }
}
