package io.ringleader.node.transaction;

import static io.ringleader.memcached.BinaryPackets.NONE;
import static io.ringleader.memcached.BinaryPackets.count;
import static io.ringleader.memcached.BinaryPackets.error;
import static io.ringleader.memcached.BinaryPackets.request;
import static io.ringleader.memcached.BinaryPackets.store;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.ItemRestorer;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway stores no item under the key for transactions, because its client would mistake STORED for a commit. */
class TransactionKeyTest {
    private static final String KEY = "ringleader:transaction";
    private static final String SENTENCE = KEY + " stores no item; send a transaction with append, without a cas id";
    private static final String REFUSED = "CLIENT_ERROR " + SENTENCE;
    private static final int INVALID = 4;

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.partitions = 2);
    private final TextClient client = new SimProxy(cluster, 1).awaitReady().client();

    private void restore(String value, boolean isName) throws IOException {
        ItemRecord item = new ItemRecord(
                KEY.getBytes(ISO_8859_1), 0, ItemRecord.NEVER, false, value.getBytes(ISO_8859_1), isName);
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        ItemRestorer.store(item, 0, sent::write);
        String request = sent.toString(ISO_8859_1);
        assertThat(client.ask(isName ? request.substring(0, request.length() - 2) : request + "mn"))
                .isEqualTo(isName ? "STORED" : "MN");
    }

    @Test
    void noTextOrMetaCommandStoresTheItem() {
        String base64 = Base64.getEncoder().encodeToString(KEY.getBytes(ISO_8859_1));
        for (String command : List.of(
                "set K 0 0 1\r\nx",
                "set K 0 -1 1\r\nx",
                "add K 0 0 1\r\nx",
                "replace K 0 0 1\r\nx",
                "prepend K 0 0 1\r\nx",
                "cas K 0 0 1 5\r\nx",
                "ms K 1\r\nx",
                "ms K 1 q\r\nx",
                "ms K 1 MR\r\nx",
                "ms K 1 MP N0\r\nx",
                "ms K 1 MA C5\r\nx",
                "mg K N0",
                "ma K N0")) {
            assertThat(client.ask(command.replace("K", KEY))).as(command).isEqualTo(REFUSED);
        }
        assertThat(client.ask("ms " + base64 + " 1 b\r\nx")).isEqualTo(REFUSED);
        assertThat(client.value(KEY)).isNull();
    }

    @Test
    void noBinaryCommandStoresTheItem() {
        for (byte[] request : List.of(
                store(0x01, KEY, 0, 0, "x", 0),
                store(0x02, KEY, 0, 0, "x", 0),
                store(0x03, KEY, 0, 0, "x", 0),
                store(0x11, KEY, 0, 0, "x", 0),
                request(0x0f, KEY, NONE, "x", 0),
                count(0x05, KEY, 1, 1, 0, 0))) {
            assertThat(cluster.askBinary(1, request)).isEqualTo(error(request[1], INVALID, SENTENCE));
        }
        assertThat(client.value(KEY)).isNull();
    }

    @Test
    void aRefusalWithNoreplyIsSilent() {
        assertThat(client.ask("set " + KEY + " 0 0 1 noreply\r\nx\r\nget " + KEY))
                .isEqualTo("END");
    }

    @Test
    void aTransactionInOneRequestDoesNotStoreTheItem() {
        assertThat(client.ask(Bank.transaction(TextClient.set("a", 0, "x"), TextClient.set(KEY, 0, "x"))))
                .isEqualTo("CLIENT_ERROR transaction line 2: " + SENTENCE);
        assertThat(client.ask("get a " + KEY)).isEqualTo("END");
    }

    @Test
    void theRefusalForbidsACommitEvenWithNoreply() {
        cluster.askAll(client, List.of("begin", TextClient.set("a", 0, "x")));
        assertThat(client.ask("set " + KEY + " 0 0 1 noreply\r\nx\r\ncommit"))
                .isEqualTo("CLIENT_ERROR not committed, a command before had an error: " + REFUSED);
        assertThat(client.ask("get a " + KEY)).isEqualTo("END");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anItemOfAnEarlierReleaseCanBeRestoredReadAndDeleted(boolean isName) throws IOException {
        restore("done", isName);
        assertThat(client.ask(TextClient.set(KEY, 0, "x"))).isEqualTo(REFUSED);
        assertThat(client.value(KEY)).isEqualTo("done");
        assertThat(client.ask("mg " + KEY + " v")).contains("done");
        assertThat(client.ask("delete " + KEY)).isEqualTo("DELETED");
    }
}
