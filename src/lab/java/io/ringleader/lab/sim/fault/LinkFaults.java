package io.ringleader.lab.sim.fault;

import io.ringleader.lab.sim.SimCluster;
import java.util.ArrayList;
import java.util.List;

/** Faults of the links between nodes. */
final class LinkFaults {
    private static final long USUAL_MIN_NANOS = 100_000;
    private static final long USUAL_MAX_NANOS = 1_000_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private LinkFaults() {}

    /** The effect of a fault on the link between two nodes. */
    private interface Hit {
        void between(Scene scene, int one, int other);
    }

    private static Fault between(String name, Hit hit) {
        return new Fault(name, scene -> {
            int one = scene.anyNode();
            int other = scene.anyOther(one);
            if (other != 0) {
                hit.between(scene, one, other);
            }
            return other != 0;
        });
    }

    private static void cut(Scene scene, int one, int other, boolean oneWay) {
        scene.cluster().world().cutLink(SimCluster.host(one), SimCluster.host(other));
        if (!oneWay) {
            scene.cluster().world().cutLink(SimCluster.host(other), SimCluster.host(one));
        }
    }

    private static void mend(Scene scene, int one, int other) {
        scene.cluster().world().mendLink(SimCluster.host(one), SimCluster.host(other));
        scene.cluster().world().mendLink(SimCluster.host(other), SimCluster.host(one));
    }

    /**
     * Splits the nodes into two parts. The parts cannot communicate at all, or can communicate in only one direction.
     */
    static Fault split(boolean oneWay, long meanMillis) {
        String name = oneWay ? "one-way split" : "split";
        return new Fault(name, scene -> {
            List<Integer> here = new ArrayList<>();
            List<Integer> there = new ArrayList<>();
            scene.cluster().nodes().forEach(node -> (scene.random().nextBoolean() ? here : there).add(node));
            if (here.isEmpty() || there.isEmpty()) {
                return false;
            }
            scene.cluster().note(name + " between " + here + " and " + there);
            here.forEach(one -> there.forEach(other -> cut(scene, one, other, oneWay)));
            scene.later(scene.aboutMillis(meanMillis), () -> {
                scene.cluster().note("the " + name + " between " + here + " and " + there + " is over");
                here.forEach(one -> there.forEach(other -> mend(scene, one, other)));
            });
            return true;
        });
    }

    /** Cuts the link between two nodes. All other nodes can still reach both of them. */
    static Fault cutPair(long meanMillis) {
        return between("cut between two", (scene, one, other) -> {
            scene.cluster().note("cut between " + one + " and " + other);
            cut(scene, one, other, false);
            scene.later(scene.aboutMillis(meanMillis), () -> {
                scene.cluster().note("mended between " + one + " and " + other);
                mend(scene, one, other);
            });
        });
    }

    /** The link between two nodes, or one direction of it, fails and recovers again and again. */
    static final Fault FLAPPING_LINK = between("flapping link", (scene, one, other) -> {
        scene.cluster().note("the link between " + one + " and " + other + " flaps");
        flap(scene, one, other, scene.random().nextBoolean(), scene.between(4, 16));
    });

    private static void flap(Scene scene, int one, int other, boolean oneWay, int times) {
        cut(scene, one, other, oneWay);
        scene.later(scene.aboutMillis(150), () -> {
            mend(scene, one, other);
            if (times > 1) {
                scene.later(scene.aboutMillis(100), () -> flap(scene, one, other, oneWay, times - 1));
            }
        });
    }

    /**
     * A firewall or a load balancer resets the connections between two nodes and refuses new ones, although both nodes
     * run. For each of the two nodes, the process of the other one seems to have ended. Sometimes this happens to all
     * connections of a node, and sometimes again and again.
     */
    static final Fault REJECTED = between("connections refused", (scene, one, other) -> {
        boolean all = scene.random().nextBoolean();
        List<Integer> others = all
                ? scene.cluster().nodes().stream().filter(node -> node != one).toList()
                : List.of(other);
        scene.cluster().note("connections between " + one + " and " + others + " are refused");
        reject(scene, one, others, scene.between(1, 6));
    });

    private static void reject(Scene scene, int one, List<Integer> others, int times) {
        others.forEach(other -> scene.cluster().world().reject(SimCluster.host(one), SimCluster.host(other), true));
        scene.later(scene.aboutMillis(200), () -> {
            others.forEach(
                    other -> scene.cluster().world().reject(SimCluster.host(one), SimCluster.host(other), false));
            if (times > 1) {
                scene.later(scene.aboutMillis(150), () -> reject(scene, one, others, times - 1));
            }
        });
    }

    /** One direction of a link accepts packets but delivers none for a while, and then delivers all of them at once. */
    static final Fault CLOGGED_LINK = between("clogged link", (scene, one, other) -> {
        long millis = scene.aboutMillis(500);
        scene.cluster().note("the link from " + one + " to " + other + " is clogged for " + millis + " ms");
        scene.cluster().world().clogLink(SimCluster.host(one), SimCluster.host(other), millis);
    });

    /**
     * A connection between two nodes, or to a client, is reset. Bytes in flight are lost, so a message may arrive only
     * in part.
     */
    static final Fault LOST_CONNECTION = new Fault("connection lost", scene -> {
        int node = scene.anyUp();
        int other = node == 0 ? 0 : scene.anyOther(node);
        String end = other == 0 || scene.random().nextInt(4) == 0 ? SimCluster.CLIENTS : SimCluster.host(other);
        return node != 0 && scene.cluster().world().loseConnection(SimCluster.host(node), end);
    });

    /**
     * Lets packets take a long and random time, so that messages on different connections overtake each other.
     *
     * @param mostMillis the longest time for which bytes are in flight
     */
    static Fault slowNetwork(int mostMillis) {
        Fault.Hit usual = (scene, any) -> scene.cluster().world().latency(USUAL_MIN_NANOS, USUAL_MAX_NANOS);
        return new Fault(
                "slow network",
                scene -> {
                    long millis = scene.between(2, mostMillis);
                    scene.cluster().note("bytes take up to " + millis + " ms");
                    scene.cluster().world().latency(USUAL_MIN_NANOS, millis * NANOS_PER_MILLI);
                    scene.later(scene.aboutMillis(1_500), () -> usual.at(scene, 0));
                    return true;
                },
                usual);
    }
}
