package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.ringleader.lab.sim.workload.PipelinesBesideFault;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the simulator's check {@link PipelinesBesideFault} with two faults that few seeds draw. */
class PipelinesBesideFaultTest {
    private static final int PARTITIONS = 8;
    private static final int GATEWAY = 1;
    private static final int VICTIM = 2;

    private final SimCluster cluster;
    private final PipelinesBesideFault check;

    PipelinesBesideFaultTest() {
        ClusterOptions options = new ClusterOptions();
        options.partitions = PARTITIONS;
        options.replicas = 1;
        options.useDefaults(1L << 30);
        cluster = new SimCluster(1, options).start().awaitLeaders();
        cluster.runMillis(3_000);
        List<Integer> healthy = IntStream.range(0, PARTITIONS)
                .filter(partition -> cluster.leaderOf(partition) != VICTIM)
                .boxed()
                .toList();
        check = new PipelinesBesideFault(cluster, new Random(1), GATEWAY, healthy);
    }

    @Test
    void slowSyncsDoNotSlowThePipelinesOfOtherPartitions() {
        cluster.syncDelay(VICTIM, 300);
        assertThatCode(() -> check.run(true)).doesNotThrowAnyException();
    }

    @Tag("check")
    @Test
    void aFullDiskDoesNotSlowThePipelinesOfOtherPartitions() {
        cluster.disk(VICTIM).faults().setCapacityBytes(0);
        check.fillLog();
        assertThatCode(() -> check.run(false)).doesNotThrowAnyException();
    }
}
