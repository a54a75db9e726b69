package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.fault.Faults;
import io.ringleader.lab.sim.fault.ProxyFaults;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.node.OneThreadCluster;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests when the simulator excuses a proxy that does not know a new member. */
class MissedRingsTest {
    private static final int PROXY = 101;

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.spares = 1);
    private final Scene scene = new Scene(cluster);
    private final Faults faults = Faults.none(new Random(1));

    MissedRingsTest() {
        cluster.proxies().begin(ProxyPlan.usual(1, 100), new Random(1), new Coverage());
        cluster.proxies().awaitLinks();
        faults.begin(scene, new Coverage());
    }

    private void freezeProxyDuring(Runnable meanwhile) {
        faults.strikeForEver(ProxyFaults.FROZEN, cluster.nodes());
        meanwhile.run();
        scene.heal(trouble -> true);
    }

    /** The operators date a change by their looks at the ring before and after it. */
    private void addNode() {
        scene.operators().rings();
        cluster.apply(3, 1, 2, 3, 4);
        scene.operators().rings();
    }

    @Test
    void aTroubleDuringTheChangeIsAnExcuse() {
        freezeProxyDuring(this::addNode);
        assertThat(scene.operators().addedDuringTroubleOf(PROXY)).containsExactly(cluster.member(4));
    }

    @Test
    void anEarlierTroubleIsNoExcuse() {
        freezeProxyDuring(() -> cluster.runMillis(100));
        cluster.runMillis(1_000);
        addNode();
        assertThat(scene.operators().addedDuringTroubleOf(PROXY)).isEmpty();
    }

    @Test
    void aLaterTroubleIsNoExcuse() {
        addNode();
        cluster.runMillis(1_000);
        freezeProxyDuring(() -> cluster.runMillis(100));
        assertThat(scene.operators().addedDuringTroubleOf(PROXY)).isEmpty();
    }
}
