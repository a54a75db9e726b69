package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetainedHeapTest {
    @Test
    void theFieldThatKeepsTheMemoryIsNamed() {
        List<Entry> entries = new ArrayList<>();
        RetainedHeap before = RetainedHeap.of(List.of(entries));
        entries.add(new Entry(1, 1, EntryType.COMMANDS, new byte[10_000]));
        RetainedHeap after = RetainedHeap.of(List.of(entries));
        assertThat(after.bytes() - before.bytes()).isBetween(10_000L, 10_100L);
        assertThat(after.largest()).startsWith("Entry.bytes 100");
    }

    @Test
    void anObjectWithTwoOwnersCountsOnce() {
        byte[] shared = new byte[10_000];
        assertThat(RetainedHeap.of(List.of(List.of(shared), List.of(shared))).bytes())
                .isLessThan(11_000);
    }

    @Test
    void theHeapOfANodeDoesNotContainTheSimulator() {
        SimCluster cluster = new SimCluster(1, new ClusterOptions()).start().awaitLeaders();
        long before = cluster.heap(1).bytes();
        cluster.disk(2).faults().setCapacityBytes(0);
        byte[] large = new byte[10 << 20];
        cluster.world().after(1, () -> large[0]++);
        assertThat(cluster.heap(1).bytes()).isEqualTo(before);
    }
}
