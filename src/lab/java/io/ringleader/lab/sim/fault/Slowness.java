package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.fault.Fault.Trait.LATE;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.VirtualWorld;

/** Faults that make a node slow, but never keep it from working. In a slow cluster, one of them hits all nodes. */
public final class Slowness {
    private Slowness() {}

    /** Each packet from the node to another node takes this much longer. Clients and proxies keep their fast links. */
    public static Fault delays(long millis) {
        return Fault.of("delays of " + millis + " ms", hit -> {
            delay(hit, millis);
            hit.lasts("delayed", () -> delay(hit, 0));
        });
    }

    /** Again and again, the node runs for a moment, and then stands still for a random time, as under a processor limit. */
    public static Fault stalls(long runMillis, int stallMaxMillis) {
        String name = "runs of " + runMillis + " ms between stalls of up to " + stallMaxMillis + " ms";
        return Fault.ofProcess(name, hit -> new Stalls(hit, runMillis, stallMaxMillis).begin(), LATE);
    }

    private static void delay(Hit hit, long millis) {
        VirtualWorld world = hit.cluster().world();
        hit.cluster().nodes().stream()
                .filter(other -> other != hit.node())
                .forEach(other -> world.delayLink(SimCluster.host(hit.node()), SimCluster.host(other), millis));
    }

    private static final class Stalls {
        private final Hit hit;
        private final long runMillis;
        private final int stallMaxMillis;
        private boolean isOver;

        Stalls(Hit hit, long runMillis, int stallMaxMillis) {
            this.hit = hit;
            this.runMillis = runMillis;
            this.stallMaxMillis = stallMaxMillis;
        }

        void begin() {
            hit.lasts("starved", () -> {
                isOver = true;
                hit.cluster().wake(hit.node());
            });
            stall();
        }

        private void stall() {
            if (!isOver) {
                long millis = hit.scene().between(1, stallMaxMillis);
                hit.cluster().pause(hit.node(), millis);
                hit.cluster().world().after(millis + runMillis, this::stall);
            }
        }
    }
}
