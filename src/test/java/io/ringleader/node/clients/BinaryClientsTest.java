package io.ringleader.node.clients;

import static io.ringleader.memcached.BinaryPackets.NONE;
import static io.ringleader.memcached.BinaryPackets.count;
import static io.ringleader.memcached.BinaryPackets.error;
import static io.ringleader.memcached.BinaryPackets.hex;
import static io.ringleader.memcached.BinaryPackets.ints;
import static io.ringleader.memcached.BinaryPackets.join;
import static io.ringleader.memcached.BinaryPackets.number;
import static io.ringleader.memcached.BinaryPackets.request;
import static io.ringleader.memcached.BinaryPackets.response;
import static io.ringleader.memcached.BinaryPackets.store;
import static io.ringleader.node.OneThreadCluster.onePartition;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.OneThreadCluster;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the binary protocol in a simulated cluster. */
class BinaryClientsTest {
    private static byte[] hit(int opcode, String key, String value, long cas) {
        return response(opcode, 0, key, ints(7), value, cas);
    }

    private static void assertAnswer(byte[] actual, byte[]... expected) {
        assertThat(hex(actual)).isEqualTo(hex(join(expected)));
    }

    @Test
    void aNodeWithoutAReplicaServesEveryPartition() {
        OneThreadCluster cluster = OneThreadCluster.running(40, options -> options.nodes = 5);
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            String key = cluster.keyOf(partition, 0);
            long[] cas = firstCasIds(partition, cluster.config().partitions());
            assertAnswer(
                    cluster.askBinary(
                            cluster.strangerTo(partition),
                            store(0x12, key, 7, 0, "v", 0),
                            store(0x02, key, 7, 0, "w", 0),
                            request(0x19, key, NONE, "!", 0),
                            request(0x1a, key, NONE, "?", cas[2]),
                            request(0x24, key, ints(100)),
                            store(0x13, key, 7, 0, "8", cas[3]),
                            count(0x15, key, 2, 0, -1, 0),
                            count(0x06, key, 1, 0, -1, cas[5]),
                            request(0x0d, key),
                            request(0x14, key, NONE, "", cas[1]),
                            request(0x14, key),
                            request(0x09, key),
                            request(0x00, key)),
                    error(0x02, 2, "Data exists for key."),
                    hit(0x24, key, "?v!", cas[3]),
                    number(0x06, 9, cas[6]),
                    hit(0x0d, key, "9 ", cas[6]),
                    error(0x14, 2, "Data exists for key."),
                    error(0x00, 1, "Not found"));
        }
        cluster.requireNothingLeftBehind();
    }

    /** Returns the CAS ids of the first changes in a partition. No two partitions give the same id. */
    private static long[] firstCasIds(int partition, int partitions) {
        int first = partition == 0 ? partitions : partition;
        return LongStream.range(-1, 10).map(i -> first + i * partitions).toArray();
    }

    @Test
    void binaryCommandsAreCounted() {
        OneThreadCluster cluster = onePartition(34);
        cluster.askBinary(
                1,
                store(0x01, "k", 7, 0, "1", 0),
                store(0x11, "k", 7, 0, "1", 1),
                store(0x11, "k", 7, 0, "1", 1),
                store(0x11, "z", 7, 0, "1", 1),
                request(0x00, "k"),
                request(0x0d, "z"),
                request(0x1c, "k", ints(0)),
                count(0x15, "k", 1, 0, 0, 0),
                count(0x06, "z", 1, 0, -1, 0),
                request(0x04, "k", NONE, "", 99),
                request(0x14, "k"),
                request(0x14, "k"));
        assertThat(cluster.client(1).ask("stats").split("\r\n"))
                .contains(
                        "STAT cmd_set 4",
                        "STAT cas_hits 1",
                        "STAT cas_badval 1",
                        "STAT cas_misses 1",
                        "STAT get_hits 1",
                        "STAT get_misses 1",
                        "STAT cmd_touch 1",
                        "STAT touch_hits 1",
                        "STAT incr_hits 1",
                        "STAT decr_misses 1",
                        "STAT delete_hits 1",
                        "STAT delete_misses 1");
    }
}
