package io.ringleader.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.config.CommandOrder;
import io.ringleader.process.Descriptors;
import io.ringleader.process.ProxyProcess;
import io.ringleader.proxy.ProxyListening;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ProxyCommandTest {
    private static ProxyProcess.Arguments checked(String... options) {
        return CommandLine.populateCommand(new ProxyCommand(), options).checked();
    }

    @Test
    void aServerWithoutAPortHasThePortOfMemcached() {
        assertThat(checked("--servers", "a, b:5,[::1],a:11211").servers()).hasToString("[a:11211, b:5, [::1]:11211]");
    }

    @Test
    void withoutOptionsOnlyThisMachineIsServed() {
        assertThat(checked("--servers=a").listen()).hasToString("127.0.0.1:11211");
        assertThat(checked("--servers=a").http()).isEmpty();
    }

    @Test
    void theProxyListensOnceAtEachAddressAndEachSocket() {
        ProxyListening listen = checked(
                        "--servers=a", "--listen=0.0.0.0:1,/run/a, [::]:1,b:2,b:2,/run/./a,/run/b:c", "--unix-mask=660")
                .listen();

        assertThat(listen).hasToString("[::]:1,b:2,unix:/run/a,unix:/run/b:c");
        assertThat(listen.sockets()).allMatch(socket -> socket.modeText().equals("660"));
    }

    @Test
    void anEmptyNameMeansAnyCluster() {
        assertThat(checked("--servers=a", "--cluster=").cluster()).isEmpty();
        assertThat(checked("--servers=a", "--cluster=shop").cluster()).contains("shop");
    }

    @Test
    void theOrderIsThatOfTheConnectionUnlessYouChooseKey() {
        assertThat(checked("--servers=a").order()).isEqualTo(CommandOrder.CONNECTION);
        assertThat(checked("--servers=a", "--order", "key").order()).isEqualTo(CommandOrder.KEY);
    }

    @Test
    void aWrongOrderIsRefusedWithTheRightValues() {
        assertThatThrownBy(() -> checked("--servers=a", "--order=keys"))
                .hasMessageContainingAll("--order", "\"keys\" must be connection or key");
    }

    @Test
    void trustingLocalClientsNeedsAFileWithLogins() {
        assertThatThrownBy(() -> checked("--servers=a", "--trust-local-clients"))
                .hasMessageStartingWith("--trust-local-clients: add --auth-file");
    }

    @Test
    void aPathThatIsTooLongForASocketIsRefused() {
        assertThatThrownBy(() -> checked("--servers=a", "--listen=/" + "a".repeat(102)))
                .hasMessageContainingAll("--listen: ", "Use a shorter path");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --servers=a,,b             | --servers: "" has no host
            --servers=11211            | --servers: "11211" has no host
            --servers=a:70000          | --servers: Port 70000 is out of range
            --servers=tcp://a          | --servers: "tcp://a" is not an address
            --servers=0.0.0.0          | --servers: 0.0.0.0 names no machine
            --servers=127.0.0.1        | --servers: the proxy itself would listen at 127.0.0.1:11211
            --servers=a --listen=11211 | --listen: "11211" is not an address
            --servers=a --http=a       | --http: "a" is not an address
            --servers=a --listen=a:1,  | --listen: "" is not an address
            --servers=a --listen=b:/c  | --listen: "b:/c" is not an address
            --servers=a --unix-mask=8  | --unix-mask: "8" is no file mode
            --servers=a --cluster=a,b  | --cluster: "a,b" is not a name
            --servers=a --zone=a/b     | --zone: "a/b" is not a name
            """)
    void aWrongValueIsNamedWithItsOption(String options, String message) {
        assertThatThrownBy(() -> checked(options.split(" ", -1))).hasMessageStartingWith(message);
    }

    @ParameterizedTest
    @CsvSource({"4096, 65536, 10000", "64, 65536, 2048", "4096, 1024, 720"})
    void theHeapAndTheDescriptorsLimitTheClients(long heapMiB, long files, long clients) throws IOException {
        assertThat(ProxyProcess.maxConnections(heapMiB << 20, Descriptors.of(files, 0, 0)))
                .isEqualTo(clients);
    }

    @Test
    void anEmptyZoneMeansNoZone() {
        assertThat(checked("--servers=a", "--zone=").zone()).isEmpty();
    }

    @Test
    void tooFewDescriptorsAreRefusedWithTheRemedy() {
        assertThatThrownBy(() -> ProxyProcess.maxConnections(1 << 30, Descriptors.of(50, 0, 0)))
                .hasMessageContaining("ulimit -n");
    }
}
