package io.ringleader.lab.sim.fault;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.SimCluster;
import java.util.List;
import java.util.Random;

/**
 * One occurrence of a fault.
 *
 * @param others the nodes at the far ends of the links that the fault hits, if it is a fault of links
 * @param millis how long the fault lasts; {@link #FOREVER} if only healing ends it
 */
public record Hit(Scene scene, Fault fault, int node, List<Integer> others, int partition, long millis) {
    /** Longer than any run. */
    public static final long FOREVER = 36_000_000;

    SimCluster cluster() {
        return scene.cluster();
    }

    Random random() {
        return scene.random();
    }

    boolean isUp() {
        return cluster().isUp(node);
    }

    Hit longer(long moreMillis) {
        return new Hit(scene, fault, node, others, partition, millis + moreMillis);
    }

    MemoryDisk disk() {
        return cluster().disk(node);
    }

    /**
     * Declares that the node is in this state until the fault is over. If several faults cause the same state, only the
     * end of the last fault runs.
     */
    void lasts(String state, Runnable end) {
        scene.begin(this, state, List.of(node), end);
    }

    /** Like {@link #lasts}, for a state that also ends with the process of the node. */
    void lastsInProcess(String state, Runnable end) {
        lasts(state, () -> {
            if (isUp()) {
                end.run();
            }
        });
    }

    /** Like {@link #lasts}, for the link from one node to another. */
    void lasts(String state, int from, int to, Runnable end) {
        scene.begin(this, state, List.of(from, to), end);
    }

    /** Declares that the operators start the node only when the fault is over. */
    void staysDown() {
        lasts(Scene.DOWN, () -> {
            cluster().endStop(node);
            scene.start(node);
        });
    }

    @Override
    public String toString() {
        return fault.name()
                + (Proxies.isProxy(node) ? " at proxy " : " at node ")
                + node
                + (millis == FOREVER ? " for ever" : " for " + millis + " ms");
    }
}
