package io.ringleader.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;

/** Tests that a node adapts the length of its log to the size of its snapshots. */
class SnapshotSizeTest {
    private static final int VALUE_BYTES = 4_000; // with larger values, a log may grow as long as its snapshot
    private static final int ITEMS = 16;
    private static final int SETTLE_MILLIS = 500;

    private final OneThreadCluster cluster = new OneThreadCluster(1, options -> {
        options.nodes = 1;
        options.partitions = 1;
        options.snapshotLogBytes = VALUE_BYTES / 2;
        // makes the segments so large that the whole log fits into the first one
        options.frameMaxBytes = 1 << 20;
    });

    /** Sets the same few items again and again. */
    private void set(int times) {
        TextClient client = cluster.client(1);
        for (int i = 0; i < times; i++) {
            String set = TextClient.set("key" + i % ITEMS, 0, "v".repeat(VALUE_BYTES));
            assertThat(client.ask(set)).isEqualTo("STORED");
        }
        cluster.runMillis(SETTLE_MILLIS);
    }

    private long snapshotIndex() {
        return cluster.raft(1).snapshot().index();
    }

    @Test
    void theNextSnapshotIsTakenAfterHalfOfTheLast() {
        cluster.start().awaitLeaders();
        set(ITEMS);
        cluster.probe(1).takeSnapshot(0);
        cluster.runMillis(SETTLE_MILLIS);
        long first = snapshotIndex();
        set(ITEMS / 2 - 1);
        assertThat(snapshotIndex()).isEqualTo(first);
        set(1);
        assertThat(snapshotIndex()).isGreaterThan(first);
    }
}
