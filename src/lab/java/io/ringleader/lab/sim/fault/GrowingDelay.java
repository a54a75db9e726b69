package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.SimCluster;

/** The links of a node get slower and slower. No gap is as long as an election timeout, so only echoes notice the delay. */
final class GrowingDelay {
    private static final long STEP_MILLIS = 50;

    private final Hit hit;
    private final long maxMillis;
    private final long growthMillis;

    GrowingDelay(Hit hit) {
        this.hit = hit;
        maxMillis = pick(hit.random(), 20, 100, 400, 1_500);
        growthMillis = pick(hit.random(), 2, 5, 15);
    }

    void begin() {
        int directions = pick(hit.random(), 1, 2, 3, 3);
        for (int other : hit.others()) {
            if (directions != 1) {
                new Link(hit.node(), other).begin();
            }
            if (directions != 2) {
                new Link(other, hit.node()).begin();
            }
        }
    }

    private final class Link {
        private final int from;
        private final int to;
        private boolean isHealed;

        Link(int from, int to) {
            this.from = from;
            this.to = to;
        }

        void begin() {
            // Each occurrence has its own state, so that each occurrence ends its own growth.
            hit.lasts("growing delay " + hit.random().nextInt(), from, to, () -> {
                isHealed = true;
                delayBy(0);
            });
            grow(growthMillis);
        }

        private void grow(long millis) {
            if (!isHealed && millis <= maxMillis) {
                delayBy(millis);
                hit.cluster().world().after(STEP_MILLIS, () -> grow(millis + growthMillis));
            }
        }

        private void delayBy(long millis) {
            hit.cluster().world().delayLink(SimCluster.host(from), SimCluster.host(to), millis);
        }
    }
}
