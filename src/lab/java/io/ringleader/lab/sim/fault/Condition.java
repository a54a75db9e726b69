package io.ringleader.lab.sim.fault;

import io.ringleader.lab.sim.SimCluster;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * A trouble of one node that lasts until the run ends it. A {@link Fault}, in contrast, decides itself where it hits and
 * when it is over. Conditions of one node may overlap.
 */
public enum Condition {
    /** The process is killed. Other nodes get resets and refusals. */
    DEAD(at -> at.ifUp(at.cluster::kill), Spot::start),
    /** The machine has no power. Other nodes hear nothing. */
    WITHOUT_POWER(at -> at.ifUp(node -> at.cluster.crashSilently(node, Spot.FOREVER_MILLIS)), Spot::start),
    /** The process is killed, and starts again at once. */
    RESTARTED(Spot::restart, at -> {}),
    /** The node is stopped in good order. */
    STOPPED(at -> at.ifUp(at.cluster::stop), at -> {
        at.cluster.endStop(at.node);
        at.start();
    }),
    /** The process stands still. Its client loop stops first, so the other loops pass on what they already have. */
    PAUSED(Spot::pause, Spot::wake),
    /** The machine is suspended, so its monotonic clock stands still, too. Leases do not allow this. */
    ASLEEP(at -> at.ifUp(node -> at.cluster.sleep(node, Spot.FOREVER_MILLIS)), Spot::wake),
    /** The node restarts, and then needs more than a minute to read its log back. */
    READING_LOG(
            at -> {
                at.restart();
                at.ifUp(node -> at.cluster.stallReads(node, Spot.READING_MILLIS));
            },
            at -> at.ifUp(node -> at.cluster.stallReads(node, 0))),
    SLOW_DISK(at -> at.cluster.syncDelay(at.node, at.syncMillis), at -> at.cluster.syncDelay(at.node, 0)),
    HANGING_DISK(
            at -> at.ifUp(node -> at.cluster.stallDisk(node, Spot.FOREVER_MILLIS)),
            at -> at.ifUp(node -> at.cluster.stallDisk(node, 0))),
    FULL_DISK(at -> at.capacity(0), at -> at.capacity(Long.MAX_VALUE)),
    CUT_OFF(at -> at.cluster.isolate(at.node), Spot::mend),
    /** A firewall resets and refuses all connections to other nodes, so the node seems to be dead. */
    REFUSING(at -> at.reject(true), at -> at.reject(false)),
    /** The messages of one other node do not reach this node. */
    DEAF(at -> at.cut(at.other, at.node), Spot::mend),
    /** Nothing that this node sends to one other node arrives. */
    MUTE(at -> at.cut(at.node, at.other), Spot::mend);

    /**
     * Where a condition is, and how strong it is.
     *
     * @param other the node at the other end of a link
     * @param syncMillis how long a slow disk needs for a sync
     */
    public record Spot(SimCluster cluster, int node, int other, long syncMillis) {
        private static final long FOREVER_MILLIS = 3_600_000;
        private static final long READING_MILLIS = 75_000;
        /** The other loops of a process stop this much later than its client loop. */
        public static final long PAUSING_MILLIS = 150;

        private void ifUp(IntConsumer what) {
            if (cluster.isUp(node)) {
                what.accept(node);
            }
        }

        private void start() {
            if (!cluster.isUp(node)) {
                cluster.start(node);
            }
        }

        private void restart() {
            ifUp(cluster::kill);
            start();
        }

        private void pause() {
            ifUp(up -> {
                cluster.stallLoop(node, "client", FOREVER_MILLIS);
                cluster.world().after(PAUSING_MILLIS, () -> {
                    if (cluster.isStalled(node, "client")) {
                        cluster.pause(node, FOREVER_MILLIS);
                    }
                });
            });
        }

        private void wake() {
            ifUp(up -> cluster.stallLoop(node, "client", 0));
            cluster.wake(node);
        }

        private void capacity(long bytes) {
            cluster.note("the disk of node " + node + (bytes == 0 ? " is full" : " has room again"));
            cluster.disk(node).setCapacityBytes(bytes);
        }

        private void cut(int from, int to) {
            if (from != to) {
                cluster.note("nothing arrives from " + from + " at " + to);
                cluster.world().cutLink(SimCluster.host(from), SimCluster.host(to));
            }
        }

        private void reject(boolean rejects) {
            cluster.note("connections of " + node + (rejects ? " are refused" : " are accepted again"));
            for (int each : cluster.nodes()) {
                if (each != node) {
                    cluster.world().reject(SimCluster.host(node), SimCluster.host(each), rejects);
                }
            }
        }

        private void mend() {
            cluster.note("the links of " + node + " are mended");
            for (int each : cluster.nodes()) {
                cluster.world().mendLink(SimCluster.host(node), SimCluster.host(each));
                cluster.world().mendLink(SimCluster.host(each), SimCluster.host(node));
            }
        }
    }

    private final Consumer<Spot> begin;
    private final Consumer<Spot> end;

    Condition(Consumer<Spot> begin, Consumer<Spot> end) {
        this.begin = begin;
        this.end = end;
    }

    public void begin(Spot at) {
        begin.accept(at);
    }

    public void end(Spot at) {
        end.accept(at);
    }

    /** Returns the name in plain words, for notes and counts. */
    public String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
