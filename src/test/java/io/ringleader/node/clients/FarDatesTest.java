package io.ringleader.node.clients;

import static io.ringleader.memcached.BinaryPackets.error;
import static io.ringleader.memcached.BinaryPackets.ints;
import static io.ringleader.memcached.BinaryPackets.request;
import static io.ringleader.memcached.BinaryPackets.response;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.ItemRestorer;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.UnixTimes;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Items keep dates after January 2038, which need more than 31 bits. The client uses a proxy. */
class FarDatesTest {
    private static final long WRAP = 1L << 32;
    private static final long FIRST_NEGATIVE = WRAP - 365 * 86_400;
    private static final int SET = 0x01;
    private static final int INCR = 0x05;
    private static final int FLUSH = 0x08;
    private static final int TOUCH = 0x1c;

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.partitions = 2);
    private final SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
    private final TextClient client = proxy.client();

    private void requireDate(long date, Object cause) {
        String answer = client.ask("mg k t");
        assertThat(answer).as("after %s", cause).startsWith("HD t");
        long found = cluster.clock(1).wallMillis() / 1_000 + Long.parseLong(answer.substring("HD t".length()));
        assertThat(found).as("after %s", cause).isBetween(date - 1, date + 3);
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 4_102_444_800L, FIRST_NEGATIVE - 1, WRAP, UnixTimes.LATEST_SECONDS})
    void eachCommandKeepsTheDate(long date) {
        String set = "set k 0 " + date + " 1\r\nx";
        for (List<String> commands : List.of(
                List.of(set),
                List.of("touch k " + date),
                List.of("gat " + date + " k"),
                List.of("ms k 1 T" + date + "\r\nx"),
                List.of("delete k", "ma k N" + date),
                List.of("delete k", Bank.transaction("once k " + date)),
                List.of("begin", set, "commit"),
                List.of("begin", "touch k " + date, "commit"))) {
            client.ask(TextClient.set("k", 60, "old"));
            cluster.askAll(client, commands);
            requireDate(date, commands);
        }
    }

    /** PECL memcache sends -10 as 4294967286. */
    @ParameterizedTest
    @ValueSource(longs = {FIRST_NEGATIVE, WRAP - 10, WRAP - 1})
    void theLastYearBelow2To32IsNegative(long exptime) {
        String set = "set k 0 " + exptime + " 1\r\nx";
        for (TextClient sender : List.of(client, cluster.client(1))) {
            for (List<String> commands : List.of(
                    List.of(set),
                    List.of("touch k " + exptime),
                    List.of("gat " + exptime + " k"),
                    List.of("ms k 1 T" + exptime + "\r\nx"),
                    List.of("mg k T" + exptime),
                    List.of(Bank.transaction(set)),
                    List.of("begin", set, "commit"))) {
                sender.ask(TextClient.set("k", 60, "old"));
                cluster.askAll(sender, commands);
                assertThat(sender.value("k")).as("after %s", commands).isNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {FIRST_NEGATIVE, WRAP - 10, WRAP - 2})
    void theLastYearIsNegativeInTheBinaryProtocolToo(long exptime) {
        for (byte[] request : List.of(
                request(SET, "k", ints(0, (int) exptime), "x", 0), request(TOUCH, "k", ints((int) exptime), "", 0))) {
            client.ask(TextClient.set("k", 60, "old"));
            RawClient sender = new RawClient(proxy, new String(request, ISO_8859_1));
            cluster.runUntil(() -> !sender.text().isEmpty(), 5_000, "the proxy answers");
            assertThat(client.value("k")).as("through the proxy").isNull();

            client.ask(TextClient.set("k", 60, "old"));
            cluster.askBinary(1, request);
            assertThat(client.value("k")).as("at a node").isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {FIRST_NEGATIVE - 1, WRAP - 1})
    void aBinarySetKeepsADateBeforeThatYearAndTheLargestDate(long date) {
        cluster.askBinary(1, request(SET, "k", ints(0, (int) date), "x", 0));
        requireDate(date, "a binary set");
    }

    @ParameterizedTest
    @ValueSource(longs = {FIRST_NEGATIVE, WRAP - 2, WRAP - 1})
    void aBinaryFlushTakesThatYearForADate(long date) {
        client.ask(TextClient.set("k", 0, "v"));
        assertThat(cluster.askBinary(1, request(FLUSH, "", ints((int) date), "", 0)))
                .isEqualTo(response(FLUSH, 0));
        assertThat(client.value("k")).isEqualTo("v");
    }

    @Test
    void aBinaryIncrWithTheLargestExptimeCreatesNoItem() {
        byte[] answer = cluster.askBinary(1, request(INCR, "k", ints(0, 1, 0, 5, -1), "", 0));
        assertThat(answer).isEqualTo(error(INCR, 1, "Not found"));
    }

    @ParameterizedTest
    @CsvSource({
        "2147483648, 2147483648",
        "4263431295, 4263431295",
        "4263431296, 4294967296",
        "4294967286, 4294967296",
        "4294967295, 4294967296",
        "253402300799, 253402300799"
    })
    void restoredItemsAndNamesLiveAtLeastUntilTheirDate(long date, long restoredDate) throws IOException {
        for (boolean isName : List.of(false, true)) {
            ItemRecord item = new ItemRecord(new byte[] {'k'}, 0, date * 1_000, false, Part.DONE, isName);
            ByteArrayOutputStream sent = new ByteArrayOutputStream();
            ItemRestorer.store(item, cluster.clock(1).wallMillis() / 1_000 * 1_000, "", sent::write);
            client.ask("delete k");
            client.ask(sent.toString(ISO_8859_1).substring(0, sent.size() - 2));
            requireDate(restoredDate, sent);
        }
    }
}
