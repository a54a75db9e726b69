package io.ringleader.lab.sim.fault;

import io.ringleader.lab.sim.FaultAtlas;
import io.ringleader.lab.sim.SimCluster;
import java.util.List;
import java.util.Random;

/**
 * Gives faults what they need: the cluster, its operators and random choices. After {@link #end}, the events that
 * faults have planned no longer happen.
 */
public final class Scene {
    private static final long RESTART_CHECK_MILLIS = 20;
    private static final int REFUSALS_BELIEVED = 2;

    /**
     * Where a fault has hit, or is to hit.
     *
     * @param node 0 if the fault has no node
     * @param partition -1 if the fault has no partition
     */
    record Aim(int node, int partition) {
        static final Aim NONE = new Aim(0, -1);
    }

    private final SimCluster cluster;
    private final FaultAtlas atlas;
    private final Random random;
    private final Operators operators;
    private boolean over;
    /** The methods that choose a node or a partition prefer these. */
    private Aim aim = Aim.NONE;
    /** What these methods have chosen since {@link #aim} was called. */
    private Aim chosen = Aim.NONE;

    public Scene(SimCluster cluster) {
        this.cluster = cluster;
        atlas = new FaultAtlas(cluster);
        random = cluster.world().random();
        operators = new Operators(this);
    }

    public SimCluster cluster() {
        return cluster;
    }

    /** Returns the atlas. It knows whether a node still has everything that the node has promised to keep. */
    public FaultAtlas atlas() {
        return atlas;
    }

    /**
     * Starts a node that is down, as an operator does. If the node refuses to start twice in a row because its files
     * are damaged, the operator empties its directory.
     *
     * @return whether the node is up now
     */
    public boolean start(int node) {
        if (cluster.spares().contains(node)) {
            return false; // the machine was put away meanwhile
        }
        boolean damaged = !atlas.isWhole(node);
        if (damaged) {
            cluster.mayFail(node);
        }
        boolean up = cluster.start(node);
        if (!up && damaged && cluster.refusals(node) >= REFUSALS_BELIEVED) {
            operators.empty(node);
        } else if (up && damaged) {
            // A successful start ends the permission that mayFail has given. Renew it, because the node may notice the
            // damage later.
            cluster.mayFail(node);
        }
        return up;
    }

    /** Returns the operators, who change the ring. */
    public Operators operators() {
        return operators;
    }

    public Random random() {
        return random;
    }

    public void end() {
        over = true;
    }

    /** Runs the task after this time, unless {@link #end} is called before. */
    public void later(long millis, Runnable what) {
        cluster.world().after(millis, () -> {
            if (!over) {
                what.run();
            }
        });
    }

    /**
     * Returns a random time with this mean. Most of the times are shorter, and a few are much longer (exponential
     * distribution).
     */
    public long aboutMillis(long meanMillis) {
        return 1 + (long) (-Math.log(1 - random.nextDouble()) * meanMillis);
    }

    public int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    public <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Lets the next fault hit this node, or the leader of this partition, if the fault can hit them. */
    void aim(Aim at) {
        aim = at;
        chosen = Aim.NONE;
    }

    /** Ends the effect of {@link #aim}. Returns where the last fault has hit. */
    Aim takeAim() {
        aim = Aim.NONE;
        return new Aim(chosen.node, chosen.partition);
    }

    int anyPartition() {
        int partition = aim.partition >= 0
                ? aim.partition
                : random.nextInt(cluster.config().partitions());
        chosen = new Aim(chosen.node, partition);
        return partition;
    }

    /** Returns one of these nodes; 0 if there is none. */
    private int choose(List<Integer> nodes) {
        int node = nodes.isEmpty() ? 0 : nodes.contains(aim.node) ? aim.node : oneOf(nodes);
        chosen = new Aim(node, chosen.partition);
        return node;
    }

    public int anyNode() {
        return choose(cluster.nodes());
    }

    /** Returns a random node that is up; 0 if none is. */
    public int anyUp() {
        return choose(cluster.nodes().stream().filter(cluster::isUp).toList());
    }

    /**
     * Returns a random node that is up; 0 if none is. In half of the calls, this is the leader of a random partition,
     * because a fault of a leader does most harm.
     */
    public int anyUpPreferablyLeader() {
        int leader = cluster.leaderOf(anyPartition());
        return random.nextBoolean() && leader != 0 ? choose(List.of(leader)) : anyUp();
    }

    /** Returns a random node that is down; 0 if none is. */
    public int anyDown() {
        return choose(cluster.nodes().stream().filter(id -> !cluster.isUp(id)).toList());
    }

    /** Returns a random node other than this one; 0 if there is no other node. */
    public int anyOther(int node) {
        List<Integer> others = cluster.nodes().stream().filter(id -> id != node).toList();
        return others.isEmpty() ? 0 : oneOf(others);
    }

    /**
     * From now on, restarts every node that goes down, as operators do. On average, a node stays down for this time.
     */
    public void restartNodes(long meanMillis) {
        later(RESTART_CHECK_MILLIS, () -> {
            atlas.look();
            operators.look();
            for (int node : cluster.nodes()) {
                if (!cluster.isUp(node) && random.nextDouble() * meanMillis < RESTART_CHECK_MILLIS) {
                    start(node);
                }
            }
            restartNodes(meanMillis);
        });
    }
}
