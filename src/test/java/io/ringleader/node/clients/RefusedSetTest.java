package io.ringleader.node.clients;

import static io.ringleader.memcached.BinaryPackets.error;
import static io.ringleader.memcached.BinaryPackets.ints;
import static io.ringleader.memcached.BinaryPackets.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Schema;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;

/**
 * With {@code refused_set_removes}, a refused set deletes the old value, because a cache should rather have no value
 * than an old one.
 */
class RefusedSetTest {
    private static final int ITEM_MAX_BYTES = 16 << 10;
    private static final String TOO_LARGE = "SERVER_ERROR object too large for cache";

    private final String value = "x".repeat(ITEM_MAX_BYTES + 1);
    private OneThreadCluster cluster;

    private TextClient start(boolean removes) {
        cluster = OneThreadCluster.running(31, options -> {
            options.partitions = 1;
            options.itemMaxBytes = ITEM_MAX_BYTES;
            options.memoryBytes = 10 * ITEM_MAX_BYTES;
            options.settings = options.settings.with(Schema.REFUSED_SET_REMOVES, removes);
        });
        return cluster.client(1);
    }

    /**
     * Sets the key to "old", and then sends this line with a value that is too large. Returns the value that the key
     * has afterwards.
     */
    private String left(TextClient client, String key, String line) {
        assertThat(client.ask(TextClient.set(key, 0, "old"))).isEqualTo("STORED");
        assertThat(client.ask(line + "\r\n" + value)).isEqualTo(TOO_LARGE);
        return cluster.client(2).value(key);
    }

    @Test
    void aSetThatIsTooLargeDeletesTheOldValue() {
        TextClient client = start(true);
        String length = Integer.toString(value.length());
        assertThat(left(client, "a", "set a 0 0 " + length)).isNull();
        assertThat(left(client, "a", "ms a " + length)).isNull();
        assertThat(left(client, "a", "ms YQ== " + length + " b q")).isNull();
        assertThat(left(client, "a", "ms a " + length + " C77777")).isEqualTo("old");
        assertThat(left(client, "a", "ms a " + length + " ME")).isEqualTo("old");
        assertThat(left(client, "a", "add a 0 0 " + length)).isEqualTo("old");
        assertThat(client.ask("set a 0 0 " + length + " noreply\r\n" + value + "\r\nget a"))
                .isEqualTo("END");
        assertThat(client.ask("set never-there 0 0 " + length + "\r\n" + value)).isEqualTo(TOO_LARGE);
    }

    @Test
    void aTooLargeBinarySetDeletesTheOldValue() {
        TextClient client = start(true);
        assertThat(client.ask(TextClient.set("a", 0, "old"))).isEqualTo("STORED");
        byte[] set = request(0x01, "a", ints(0, 0), value, 0);
        assertThat(cluster.askBinary(3, set)).isEqualTo(error(0x01, 3, "Too large."));
        assertThat(client.value("a")).isNull();
        cluster.askBinary(3, set, request(0x01, "a", ints(0, 0), "new", 0));
        assertThat(client.value("a")).isEqualTo("new");
    }

    @Test
    void aRestartDoesNotCountOldRefusalsAgain() {
        TextClient client = start(false);
        for (int i = 0; i < 20; i++) {
            client.ask(TextClient.set("key" + i, 0, "x".repeat(ITEM_MAX_BYTES)));
        }
        cluster.awaitEqualReplicas();
        cluster.runMillis(500);
        assertThat(cluster.stats(3, "stats").get("store_no_memory")).isNotEqualTo("0");

        cluster.kill(3);
        cluster.start(3);
        cluster.awaitEqualReplicas();

        assertThat(cluster.stats(3, "stats"))
                .containsEntry("store_no_memory", "0")
                .containsEntry("total_items", "0");
    }

    @Test
    void aSetWithoutRoomDeletesTheOldValue() {
        TextClient client = start(true);
        String large = "x".repeat(ITEM_MAX_BYTES);
        assertThat(client.ask(TextClient.set("a", 0, "old"))).isEqualTo("STORED");
        int stored = 0;
        while (client.ask(TextClient.set("other" + stored, 0, large)).equals("STORED")) {
            stored++;
        }
        assertThat(stored).isBetween(5, 10);
        assertThat(client.ask(TextClient.set("a", 0, large))).isEqualTo("SERVER_ERROR out of memory storing object");
        assertThat(cluster.client(2).value("a")).isNull();
        assertThat(client.ask(TextClient.set("a", 100, "small"))).isEqualTo("STORED");
        assertThat(cluster.client(3).value("a")).isEqualTo("small");
    }

    @Test
    void byDefaultARefusedSetKeepsTheOldValue() {
        TextClient client = start(false);
        String length = Integer.toString(value.length());
        assertThat(left(client, "a", "set a 0 0 " + length)).isEqualTo("old");
        assertThat(left(client, "a", "ms a " + length)).isEqualTo("old");
        cluster.askBinary(3, request(0x01, "a", ints(0, 0), value, 0));
        assertThat(client.value("a")).isEqualTo("old");
    }

    @Test
    void aKeyThatATransactionOnlySetsCausesNoConflict() {
        TextClient client = start(true);
        client.ask("begin");
        client.ask(TextClient.set("a", 0, "1"));
        cluster.client(2).ask(TextClient.set("a", 0, "2"));
        assertThat(client.ask("commit")).isEqualTo("COMMITTED");
        assertThat(cluster.client(2).value("a")).isEqualTo("1");
    }
}
