package io.ringleader.lab.sim.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.node.OneThreadCluster;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("check")
class LongStopTest {
    @ParameterizedTest
    @CsvSource({"1, REBOOT_COUNTED", "3, STOP_COUNTED"})
    void stopsCountAndEndNoLockEarly(int nodes, Sight expected) {
        OneThreadCluster cluster = OneThreadCluster.ofSize(1, nodes, 2);
        cluster.awaitVoters();
        Scene scene = new Scene(cluster);
        Random random = new Random(1);
        Coverage coverage = new Coverage();
        for (int stop = 0; stop < 20; stop++) {
            new LongStop(scene, random, coverage).run(cluster::start);
        }
        assertThat(coverage.count(expected.toString())).isPositive();
    }
}
