package io.ringleader.lab.sim.fault;

import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.FaultAtlas;
import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.SimCluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * The cluster, its operators, and all troubles that it has or had. After {@link #freeze}, planned events no longer
 * happen, so every trouble lasts until {@link #heal} ends it.
 */
public final class Scene {
    static final String DOWN = "down";
    /** There is only one machine for a second process. */
    static final String SECOND_PROCESS = "has a second process";

    private static final long LOOK_MILLIS = 20;
    private static final int REFUSALS_BELIEVED = 2;
    private static final Fault ENDED = Fault.of("process ended", Hit::staysDown);

    private final SimCluster cluster;
    private final FaultAtlas atlas;
    private final Random random;
    private final long seed;
    private final Map<String, Long> occasions = new HashMap<>();
    private final Operators operators;
    private final List<Trouble> troubles = new ArrayList<>();
    private final List<Trouble> active = new ArrayList<>();
    /** The snapshots that operators keep of each machine, the oldest first. */
    final Map<RingRecord.Member, List<MachineSnapshot>> snapshots = new HashMap<>();

    /** See {@link Faults#setPaused}. */
    boolean isPaused;

    private boolean isFrozen;

    public Scene(SimCluster cluster) {
        this.cluster = cluster;
        atlas = new FaultAtlas(cluster);
        seed = cluster.world().random().nextLong();
        random = new Random(seed);
        operators = new Operators(this);
    }

    public SimCluster cluster() {
        return cluster;
    }

    /** Returns the atlas. It knows whether a node still has everything that the node has promised to keep. */
    public FaultAtlas atlas() {
        return atlas;
    }

    /** Returns the operators, who change the ring. */
    public Operators operators() {
        return operators;
    }

    public Random random() {
        return random;
    }

    /**
     * Makes the next random numbers depend only on the seed of the run and on this occasion. So a seed keeps most of its
     * faults after a small change of the product, and a failure can be repeated with the change.
     */
    public Random reseed(String occasion) {
        long times = occasions.merge(occasion, 1L, Long::sum);
        random.setSeed(new SplittableRandom(seed + ((long) occasion.hashCode() << Integer.SIZE) + times).nextLong());
        return random;
    }

    // ---- troubles

    void begin(Hit hit, String state, List<Integer> nodes, Runnable end) {
        Trouble trouble = new Trouble(hit, state, nodes, end);
        troubles.add(trouble);
        active.add(trouble);
        later(hit.millis(), () -> end(trouble));
    }

    /** Records a fault that is over at once. */
    void record(Hit hit) {
        begin(hit, hit.fault().name(), List.of(hit.node()), () -> {});
        end(troubles.getLast());
    }

    /** Records that the simulation has disturbed all nodes, for example by a power loss. */
    public void disturb(String name) {
        record(new Hit(this, Fault.of(name, hit -> {}), 0, List.of(), 0, 0));
    }

    /** Records that all nodes are disturbed while the work runs. */
    public void disturbDuring(String name, Runnable work) {
        begin(new Hit(this, Fault.of(name, hit -> {}), 0, List.of(), 0, Hit.FOREVER), name, List.of(), () -> {});
        work.run();
        heal(trouble -> trouble.state.equals(name));
    }

    private void end(Trouble trouble) {
        if (active.remove(trouble)) {
            trouble.endedMillis = cluster.nowMillis();
            if (!has(trouble.state, trouble.nodes)) {
                trouble.end.run();
            }
            trouble.end = null;
        }
    }

    boolean has(String state) {
        return active.stream().anyMatch(each -> each.state.equals(state));
    }

    private boolean has(String state, List<Integer> nodes) {
        return active.stream().anyMatch(each -> each.state.equals(state) && each.nodes.equals(nodes));
    }

    /** Ends these troubles now. Nodes start last, because they may need a disk that works. */
    public void heal(Predicate<Trouble> which) {
        active.stream()
                .filter(which)
                .sorted(Comparator.comparing(trouble -> trouble.state.equals(DOWN)))
                .toList()
                .forEach(this::end);
    }

    /** Returns the troubles that are a reason for errors, and that have lasted at some moment since this time. */
    public List<Trouble> harmSince(long millis) {
        return troubles.stream()
                .filter(trouble -> trouble.endedMillis >= millis && !trouble.is(Fault.Trait.HARMLESS))
                .toList();
    }

    /** Returns the troubles of this proxy and its links that have lasted at some moment since this time. */
    public List<Trouble> troublesOf(int proxy, long millis) {
        return troubles.stream()
                .filter(trouble -> trouble.endedMillis >= millis && trouble.hit.node() == proxy)
                .toList();
    }

    /** Like {@link #harmSince}, for the clients of this server. The troubles of a proxy harm only its own clients. */
    public List<Trouble> harmAt(int server, long millis) {
        List<Trouble> harm = new ArrayList<>(harmSince(millis));
        if (Proxies.isProxy(server)) {
            harm.addAll(troublesOf(server, millis));
        }
        return harm;
    }

    /** Returns the troubles that are a reason for errors, and that still last. */
    public List<Trouble> harm() {
        return harmSince(Long.MAX_VALUE);
    }

    /** Returns whether the links between the nodes have no trouble in either direction. */
    public boolean areLinked(int one, int other) {
        return active.stream()
                .noneMatch(each -> each.nodes.equals(List.of(one, other)) || each.nodes.equals(List.of(other, one)));
    }

    // ---- operators

    /**
     * Starts a node if it is down, as an operator does. If the node refuses to start twice in a row because its files
     * are damaged, the operator empties its directory.
     */
    public void start(int node) {
        if (cluster.isUp(node) || cluster.spares().contains(node)) {
            return;
        }
        operators.renewUselessFile(node);
        operators.handleMissedRepartition(node);
        boolean damaged = !atlas.isWhole(node);
        if (damaged) {
            cluster.mayFail(node);
        }
        boolean up = cluster.start(node);
        if (!up && damaged && cluster.refusals(node) >= REFUSALS_BELIEVED && atlas.mayEmpty(node)) {
            operators.empty(node);
        } else if (up && damaged) {
            // A successful start ends the permission that mayFail has given. Renew it, because the node may notice the
            // damage later.
            cluster.mayFail(node);
        }
    }

    /** Until {@link #freeze}, starts each node that has ended by itself or could not start, after a random time. */
    public void watchNodes(long meanMillis) {
        later(LOOK_MILLIS, () -> {
            atlas.look();
            operators.look();
            for (int node : cluster.nodes()) {
                if (!cluster.isUp(node) && !has(DOWN, List.of(node))) {
                    new Hit(this, ENDED, node, List.of(), 0, aboutMillis(meanMillis)).staysDown();
                }
            }
            watchNodes(meanMillis);
        });
    }

    // ---- time and chance

    public void freeze() {
        isFrozen = true;
    }

    /** Runs the task after this time, unless {@link #freeze} is called before. */
    void later(long millis, Runnable what) {
        cluster.world().after(millis, unlessFrozen(what));
    }

    Runnable unlessFrozen(Runnable what) {
        return () -> {
            if (!isFrozen) {
                what.run();
            }
        };
    }

    /** Returns a random time with this mean. Most times are shorter, and a few are much longer. */
    long aboutMillis(long meanMillis) {
        return 1 + (long) (-StrictMath.log(1 - random.nextDouble()) * meanMillis);
    }

    int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
