package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Raft;
import io.ringleader.store.command.CommandBatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests writes whose commit takes longer than an attempt of the router. */
class RepeatedBatchTest {
    @Test
    void theLeaderAppendsARepeatedBatchOnce() {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.partitions = 1;
            options.commandTimeoutMillis = 20_000;
        });
        cluster.runMillis(1_000);
        int leader = cluster.leaderOf(0);
        Raft raft = cluster.rafts(leader).get(0);
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 1_500));
        long before = raft.lastIndex();

        assertThat(cluster.client(leader).ask("set key 0 0 1\r\nv")).isEqualTo("STORED");

        assertThat(LongStream.rangeClosed(before + 1, raft.lastIndex()).mapToObj(raft::entry))
                .filteredOn(entry -> CommandBatch.commandCount(entry.bytes(), entry.offset()) > 0)
                .hasSize(1);
    }
}
