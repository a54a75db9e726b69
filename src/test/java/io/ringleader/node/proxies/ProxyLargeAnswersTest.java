package io.ringleader.node.proxies;

import static io.ringleader.memcached.BinaryPackets.ints;
import static io.ringleader.memcached.BinaryPackets.request;
import static io.ringleader.memcached.BinaryPackets.response;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import io.ringleader.proxy.ProxyOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A proxy reuses the buffers in which large values arrive. Its clients must not notice that. */
class ProxyLargeAnswersTest {
    private static final int BINARY_GET = 0;

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.useDefaults(1L << 30));
    private final SimProxy proxy = new SimProxy(cluster, 1, ProxyLargeAnswersTest::withFullBudgets).awaitReady();
    private final TextClient client = proxy.client();

    private static ProxyOptions withFullBudgets(ProxyOptions small) {
        return new ProxyOptions(
                small.servers(), small.listen().first().orElseThrow(), Map.of(), 1L << 30, small.maxConnections());
    }

    /** Stores random letters, and returns them. */
    private String store(String key, int bytes) {
        StringBuilder value = new StringBuilder();
        new Random(key.hashCode()).ints(bytes, 'a', 'z').forEach(value::appendCodePoint);
        assertThat(client.ask(TextClient.set(key, 0, value.toString()))).isEqualTo("STORED");
        return value.toString();
    }

    private static String block(String key, String value) {
        return "VALUE " + key + " 0 " + value.length() + "\r\n" + value + "\r\n";
    }

    /** Compares bytes, because a message with megabytes of text would be useless. */
    private void awaitText(RawClient receiver, String expected) {
        cluster.runMillis(2_000);
        assertThat(receiver.text().getBytes(ISO_8859_1)).isEqualTo(expected.getBytes(ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(ints = {4_000, 16_383, 16_384, 70_000, 1 << 20})
    void aValueArrivesUnchangedInEachProtocol(int bytes) {
        String value = store("k", bytes);
        long cas = Long.parseLong(TextClient.items(client.ask("gets k")).get(0).casId());

        RawClient text = new RawClient(proxy, "get k\r\n");
        RawClient meta = new RawClient(proxy, "mg k v k\r\n");
        RawClient binary = new RawClient(proxy, new String(request(BINARY_GET, "k"), ISO_8859_1));

        awaitText(text, block("k", value) + "END\r\n");
        awaitText(meta, "VA " + bytes + " kk\r\n" + value + "\r\n");
        awaitText(binary, new String(response(BINARY_GET, 0, "", ints(0), value, cas), ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "gat 60"})
    void valuesThatWaitForOtherKeysStayUnchanged(String verb) {
        StringBuilder keys = new StringBuilder();
        StringBuilder blocks = new StringBuilder();
        for (int i = 0; i < 12; i++) {
            keys.append(" k").append(i);
            blocks.append(block("k" + i, store("k" + i, 20_000 + 9_000 * i)));
        }

        awaitText(new RawClient(proxy, verb + keys + "\r\n"), blocks + "END\r\n");
    }

    @Test
    void valuesThatWaitForASlowClientStayUnchanged() {
        String value = store("slow", 600_000);
        String other = store("other", 600_000);
        RawClient slow = new RawClient(proxy, "");
        cluster.runMillis(100);
        slow.setReading(false);
        slow.says("mg slow v\r\n".repeat(12));
        cluster.runMillis(500);

        assertThat(other.equals(client.value("other"))).isTrue();
        slow.setReading(true);

        awaitText(slow, ("VA 600000\r\n" + value + "\r\n").repeat(12));
    }

    /** The session has room for only a few of these values, and each value takes 50 ms on its link. */
    @Tag("check")
    @Test
    void aLongPipelineOfLargeGetsDoesNotWaitForValuesThatHaveNoRoom() {
        for (int key = 0; key < 4; key++) {
            store("k" + key, 1_000_000);
        }
        cluster.nodes().forEach(id -> cluster.world().limitLink(proxy.host, SimCluster.host(id), 160_000_000));
        List<Long> answeredMillis = new ArrayList<>(List.of(cluster.nowMillis()));

        for (int i = 0; i < 200; i++) {
            client.expect(answer -> {
                assertThat(answer).startsWith("VALUE");
                answeredMillis.add(cluster.nowMillis());
            });
        }
        client.sendOnly("get k0\r\nget k1\r\nget k2\r\nget k3\r\n".repeat(50));
        cluster.runUntil(() -> client.waiting() == 0, 60_000, "all answers");

        for (int i = 1; i < answeredMillis.size(); i++) {
            assertThat(answeredMillis.get(i) - answeredMillis.get(i - 1)).isLessThan(1_000);
        }
    }
}
