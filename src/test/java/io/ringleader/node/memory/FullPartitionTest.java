package io.ringleader.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.CommandOrder;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.SnapshotPoint;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One partition fills the heap of its only node. */
@Tag("check")
class FullPartitionTest {
    private static final long HEAP_BYTES = 8 << 20;

    private final OneThreadCluster cluster = new OneThreadCluster(1, options -> {
        options.nodes = 1;
        options.partitions = 1;
        options.itemHeapBytes = HEAP_BYTES;
        options.order = CommandOrder.KEY; // so that many touches share an entry
        options.itemMaxBytes = 128 << 10;
        options.batchMaxBytes = 256 << 10;
        options.maxAppendBytes = 256 << 10;
        options.frameMaxBytes = 1 << 20;
        options.writeNanosPerByte = 20;
        options.snapshotLogBytes = 1 << 30; // only the tests ask for snapshots
    });

    private TextClient client;
    private int keys;
    private int valueBytes = 16_000;

    private String set(int key, String letter) {
        return client.ask(TextClient.set("key" + key, 0, letter.repeat(valueBytes)));
    }

    private void fill() {
        client = cluster.start().awaitLeaders().client(1);
        while (set(keys, "a").equals("STORED")) {
            keys++;
        }
    }

    private long keptBytes() {
        return cluster.probe(1).store().facts().memory().keptBytes();
    }

    private SnapshotPoint snapshot() {
        return cluster.rafts(1).get(0).snapshot();
    }

    /** Returns the index of a snapshot that is captured, but whose disk hangs for this long. */
    private long beginSnapshot(long hangMillis) {
        cluster.stallLoop(1, "snapshot", hangMillis);
        cluster.probe(1).takeSnapshot(0);
        cluster.runMillis(10);
        return cluster.probe(1).appliedIndex(0);
    }

    /** Returns the longest time that a set has taken. */
    private long overwriteAll() {
        long longestMillis = 0;
        for (int i = 0; i < keys; i++) {
            long beforeMillis = cluster.nowMillis();
            assertThat(set((int) (i * 7_919L % keys), "b")).isEqualTo("STORED");
            longestMillis = Math.max(longestMillis, cluster.nowMillis() - beforeMillis);
            assertThat(keptBytes()).isLessThan(HEAP_BYTES / 4);
        }
        return longestMillis;
    }

    @Test
    void theItemsNeedNoRoomForACopy() {
        fill();
        assertThat((long) keys * valueBytes).isGreaterThan(HEAP_BYTES * 3 / 4);
    }

    @Test
    void besideAnOldNodeTheItemsLeaveRoomForACopy() {
        cluster.keepOrderUntil(1, Long.MAX_VALUE);
        fill();
        assertThat((long) keys * valueBytes).isLessThan(HEAP_BYTES * 6 / 10);
    }

    @Test
    void writesWaitForASlowSnapshot() {
        fill();
        long index = beginSnapshot(800);
        overwriteAll();
        cluster.runMillis(2_000);
        assertThat(snapshot().index()).isEqualTo(index);
    }

    @Test
    void writesWaitOnlyASecondForASnapshotThatHangs() {
        fill();
        beginSnapshot(20_000);
        assertThat(overwriteAll()).isLessThan(1_100);
    }

    @Test
    void theItemsThatASnapshotKeepsAfterAFlushLeaveTheLimitAsItIs() {
        fill();
        beginSnapshot(800);
        assertThat(client.ask("flush_all")).isEqualTo("OK");
        cluster.runMillis(100);
        assertThat(keptBytes()).isGreaterThan(HEAP_BYTES / 2);
        assertThat(cluster.facts(1).replicas().getFirst().limitBytes()).isGreaterThan(HEAP_BYTES * 3 / 4);
    }

    private void touchAll(int seconds) {
        String touches = IntStream.range(0, keys)
                .mapToObj(key -> "touch key" + key + " " + seconds + " noreply\r\n")
                .collect(Collectors.joining());
        assertThat(client.ask(touches + "touch key0 " + seconds)).isEqualTo("TOUCHED");
    }

    @Test
    void anEntryThatCopiesAllValuesEndsTheSnapshotInsteadOfTheNode() {
        valueBytes = 100_000;
        fill();
        beginSnapshot(800);
        touchAll(1_000);
        assertThat(keptBytes()).isLessThan(HEAP_BYTES / 2);
    }

    @Test
    void aSnapshotEndsEvenIfEachEntryCopiesAllValues() {
        valueBytes = 100_000;
        fill();
        long index = beginSnapshot(1);
        for (int round = 0; round < 300 && snapshot().index() < index; round++) {
            touchAll(1_000 + round);
            cluster.runMillis(60);
        }
        assertThat(snapshot().index()).isGreaterThanOrEqualTo(index);
    }
}
