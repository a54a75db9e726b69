package io.ringleader.lab.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.fault.Faults;
import io.ringleader.lab.sim.fault.Hit;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The check of progress makes no exception for a leader with slow links. */
class SlowLeaderProgressTest {
    @Tag("check")
    @Test
    void aHealthyMajorityServesAlthoughTheLinksOfALeaderStayNarrow() {
        SimCluster cluster = new SimCluster(1, new ClusterOptions()).start().awaitLeaders();
        Scene scene = new Scene(cluster);
        Faults faults = Faults.none(new Random(1));
        faults.addNarrowLinks(1_000_000_000);
        faults.begin(scene, new Coverage());
        faults.strikeForEver();
        Hit hit = scene.harm().getFirst().hit;
        while (scene.harm().stream().map(link -> link.nodes).distinct().count() < 2) {
            faults.strikeForEver(hit.fault(), List.of(hit.node()));
        }
        // The probes are the only load, so the links must be narrower than in a run.
        for (Trouble link : scene.harm()) {
            cluster.world()
                    .limitLink(SimCluster.host(link.nodes.getFirst()), SimCluster.host(link.nodes.getLast()), 25_000);
        }
        assertThat(leaders(cluster)).contains(hit.node());

        new Progress(scene, 0, true, () -> {}).healCore();

        assertThat(scene.harm()).isNotEmpty();
        assertThat(leaders(cluster)).doesNotContain(hit.node());
    }

    private static IntStream leaders(SimCluster cluster) {
        return IntStream.range(0, cluster.config().partitions()).map(cluster::leaderOf);
    }
}
