package io.ringleader.node.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.ItemRestorer;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.UnixTimes;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Items keep dates after January 2038, which need more than 31 bits. The client uses a proxy. */
class FarDatesTest {
    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.partitions = 2);
    private final TextClient client = new SimProxy(cluster, 1).awaitReady().client();

    private void requireDate(long date, Object cause) {
        String answer = client.ask("mg k t");
        assertThat(answer).as("after %s", cause).startsWith("HD t");
        long found = cluster.clock(1).wallMillis() / 1_000 + Long.parseLong(answer.substring("HD t".length()));
        assertThat(found).as("after %s", cause).isBetween(date - 1, date + 3);
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 4_102_444_800L, 1L << 32, UnixTimes.LATEST_SECONDS})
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

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, UnixTimes.UNSIGNED_MINUS_ONE, UnixTimes.LATEST_SECONDS})
    void restoredItemsAndNamesKeepTheDate(long date) throws IOException {
        for (boolean isName : List.of(false, true)) {
            ItemRecord item = new ItemRecord(new byte[] {'k'}, 0, date * 1_000, false, Part.DONE, isName);
            ByteArrayOutputStream sent = new ByteArrayOutputStream();
            ItemRestorer.store(item, cluster.clock(1).wallMillis() / 1_000 * 1_000, "", sent::write);
            client.ask("delete k");
            client.ask(sent.toString(ISO_8859_1).substring(0, sent.size() - 2));
            requireDate(date, sent);
        }
    }
}
