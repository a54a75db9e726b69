package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If the length of a value is invalid, the connection ends, so the value never runs as commands. */
class InvalidLengthTest {
    private static final String ERROR = "CLIENT_ERROR bad command line format\r\n";

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.partitions = 1);
    private final SimProxy proxy = new SimProxy(cluster, 1).awaitReady();

    /** Sends the text through the proxy and to a node. Returns what each has answered before it closed the connection. */
    private List<String> answersUntilClosed(String text) {
        List<RawClient> clients = List.of(new RawClient(proxy, text), new RawClient(cluster, 1, text));
        cluster.runUntil(() -> clients.stream().allMatch(RawClient::isClosed), 5_000, "the connections are closed");
        return clients.stream().map(RawClient::text).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set a 0 0 -1",
                "set a 0 0 -1 noreply",
                "add a 0 0 x",
                "append a 0 0 2147483646",
                "cas a 0 0 4294967295 7",
                "ms a x",
                "ms a -1 q"
            })
    void theValueDoesNotRunAsACommand(String line) {
        String text = TextClient.set("kept", 0, "v") + "\r\n" + line + "\r\ndelete kept\r\n";

        assertThat(answersUntilClosed(text)).containsOnly("STORED\r\n" + ERROR);
        assertThat(cluster.client(2).value("kept")).isEqualTo("v");
    }

    @Test
    void anOpenTransactionHasNoEffect() {
        String text = "begin\r\n" + TextClient.set("k", 0, "v") + "\r\nset a 0 0 -1\r\ncommit\r\n";

        assertThat(answersUntilClosed(text)).containsOnly("OK\r\nSTORED\r\n" + ERROR);
        assertThat(cluster.client(2).value("k")).isNull();
    }

    /** The request around the transaction has a valid length, so the node knows where the next command begins. */
    @Test
    void inATransactionInOneRequestTheConnectionStaysOpen() {
        TextClient client = proxy.client();

        assertThat(client.ask(TextClient.transaction("set a 0 0 -1\r\n")))
                .isEqualTo("CLIENT_ERROR transaction line 1: bad command line format");
        assertThat(client.ask("get a")).isEqualTo("END");
    }
}
