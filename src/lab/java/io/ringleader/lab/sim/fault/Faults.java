package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.SimCluster;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Draws the faults of a run, and lets them happen. Most runs have only a few kinds. Suppose power losses hide the
 * effects of slow disks: runs with slow disks but without power losses still show these effects.
 *
 * <p>Each occurrence draws, whatever its kind:
 *
 * <ul>
 *   <li>its moment: any time, directly after a client has sent a command, or when a node reaches a rare place,
 *   <li>its victims: one node, often a leader, or all other nodes, a zone, a random set, or all nodes,
 *   <li>how long it lasts, from a moment to forever,
 *   <li>and whether it repeats, or another fault follows closely.
 * </ul>
 */
public final class Faults {
    private static final String PREFIX = "fault: ";
    private static final long OFTEN_MILLIS = 250;
    private static final long SELDOM_MILLIS = 4_000;
    private static final long ELECTION_MILLIS = 1_500;

    private static final List<Fault> ALL = Stream.of(
                    NodeFaults.ALL,
                    LinkFaults.ALL,
                    StorageFaults.ALL,
                    TimeFaults.ALL,
                    RingChanges.ALL,
                    List.of(OtherReads.APPLIED),
                    MachineCopies.ALL)
            .flatMap(List::stream)
            .toList();

    /** These kinds are common in production, fill queues, or seldom hit anything, so more runs have them. */
    private static final List<Fault> COMMON = List.of(
            NodeFaults.KILLED,
            NodeFaults.PAUSED,
            NodeFaults.STORE_HANGS,
            LinkFaults.CUT,
            LinkFaults.ONE_WAY_CUT,
            StorageFaults.HANGING,
            StorageFaults.FULL,
            StorageFaults.FAILED_READ,
            RingChanges.NODES_ADDED,
            OtherReads.APPLIED);

    private record Planned(Fault fault, long meanMillis) {
        @Override
        public String toString() {
            return fault.name() + " each " + meanMillis + " ms";
        }
    }

    private final List<Planned> planned = new ArrayList<>();
    /** The probability that another fault follows a fault closely. */
    private final double closeShare;
    /** The probability of a fault when a node reaches a rare place for the first time. */
    private final double markShare;
    /** The probability that a fault lasts longer than any command, or forever. */
    private final double longShare;
    /** The faults that are due, and wait for the next command of a client. */
    private final ArrayDeque<Fault> waiting = new ArrayDeque<>();

    private Scene scene;
    private Coverage coverage;

    /**
     * Draws the faults of a storm.
     *
     * @param ofTheme most of these kinds happen, and often. If the list is empty, any kinds happen
     * @param millis for how long faults happen
     * @param tempo stretches the times between faults by this factor
     */
    public static Faults ofStorm(Random random, List<Fault> ofTheme, long millis, int tempo) {
        if (!ofTheme.isEmpty()) {
            List<Fault> kinds = new ArrayList<>(Draws.some(random, ofTheme, 2 + random.nextInt(3)));
            kinds.addAll(Draws.some(random, ALL, random.nextInt(2)));
            return new Faults(random, kinds, SELDOM_MILLIS / 4, millis, tempo);
        }
        List<Fault> kinds =
                new ArrayList<>(Draws.some(random, ALL, pick(random, 1, 1, 2, 2, 3, 3, 5, 5, 8, 16, ALL.size())));
        kinds.addAll(Draws.some(random, COMMON, random.nextInt(4)));
        return new Faults(random, kinds, SELDOM_MILLIS, millis, tempo);
    }

    /** Draws events that no client may notice. */
    public static Faults ofOrdinaryDay(Random random, long millis) {
        List<Fault> kinds = new ArrayList<>(Draws.some(random, with(Fault.Trait.HARMLESS), random.nextInt(5)));
        kinds.addAll(Draws.some(random, with(Fault.Trait.ROUTINE), pick(random, 0, 0, 1, 2)));
        return new Faults(random, kinds, SELDOM_MILLIS / 4, millis, 2);
    }

    public static Faults none(Random random) {
        return new Faults(random, List.of(), SELDOM_MILLIS, 0, 1);
    }

    public static List<Fault> with(Fault.Trait trait) {
        return ALL.stream().filter(kind -> kind.is(trait)).toList();
    }

    public static Fault named(String name) {
        return ALL.stream()
                .filter(kind -> kind.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("No kind of fault has the name \"" + name + "\"."));
    }

    private Faults(Random random, List<Fault> kinds, long seldomMillis, long millis, int tempo) {
        int count = kinds.size();
        double expected = 0;
        for (Fault kind : kinds) {
            double rarity = StrictMath.pow((double) seldomMillis / OFTEN_MILLIS, random.nextDouble());
            long meanMillis = (long) (OFTEN_MILLIS * rarity * tempo * Math.max(1, count / 8));
            planned.add(new Planned(kind, meanMillis));
            expected += (double) millis / meanMillis;
        }
        closeShare = pick(random, 0.0, 0.2, 0.5);
        markShare = count == 0 ? 0 : pick(random, 0.0, 0.02, 0.1);
        // Too many faults without an end would leave nothing that later faults could hit.
        longShare = Math.min(0.5, pick(random, 0, 1, 3) / (1 + expected));
    }

    /** Adds frequent changes of the number of replicas, and machines that go back to the time before a change. */
    public void addGrowthAndReverts(long millis) {
        planned.add(new Planned(RingChanges.OTHER_REPLICAS, millis / 4));
        planned.add(new Planned(MachineCopies.REVERTED, millis / 6));
    }

    /** Adds links of little bandwidth. They come often, because they matter only while much data is in flight. */
    public void addNarrowLinks(long millis) {
        planned.add(new Planned(LinkFaults.NARROW, millis / 4));
    }

    /** Adds delays that grow slowly. */
    public void addGrowingDelays(long millis) {
        planned.add(new Planned(LinkFaults.GROWING_DELAY, millis / 3));
    }

    /** Adds a few kinds of faults of proxies. Each kind happens a few times within this time. */
    public void addFaultsOfProxies(Random random, long millis, boolean lacksIds) {
        if (lacksIds) {
            planned.add(new Planned(ProxyFaults.REFUSED, millis / 2));
        }
        for (Fault kind : Draws.some(random, ProxyFaults.ALL, pick(random, 0, 1, 2, 3, 5))) {
            planned.add(new Planned(kind, millis / pick(random, 1, 2, 4)));
        }
    }

    /** Returns the names under which {@link Coverage} counts the kinds of faults. */
    public static List<String> expectedCoverage() {
        return Stream.of(ALL, ProxyFaults.ALL, List.of(LinkFaults.NARROW, LinkFaults.GROWING_DELAY))
                .flatMap(List::stream)
                .map(fault -> PREFIX + fault.name())
                .toList();
    }

    /** Returns whether any fault of the nodes has this trait. */
    public boolean has(Fault.Trait trait) {
        return planned.stream().anyMatch(each -> each.fault.is(trait) && ALL.contains(each.fault));
    }

    public boolean changeSettings() {
        return planned.stream().anyMatch(each -> each.fault == OtherReads.APPLIED);
    }

    public boolean changeRing() {
        return planned.stream().anyMatch(each -> RingChanges.ALL.contains(each.fault));
    }

    // ---- when

    /** Lets faults happen until the scene freezes. */
    public void begin(Scene newScene, Coverage counts) {
        scene = newScene;
        coverage = counts;
        if (planned.stream().anyMatch(each -> each.fault == MachineCopies.REVERTED)) {
            scene.cluster().nodes().forEach(node -> MachineCopies.takeSnapshot(scene, node));
        }
        planned.forEach(this::plan);
    }

    private void plan(Planned each) {
        scene.reseed("pause of " + each);
        scene.later(scene.aboutMillis(each.meanMillis), () -> {
            if (scene.reseed("victim of " + each).nextBoolean() && waiting.size() < 2) {
                waiting.add(each.fault);
            } else {
                strike(each.fault, anyVictim());
            }
            plan(each);
        });
    }

    /** Called when a client has sent a command to the node or proxy. */
    public void commandSent(int node) {
        Fault fault = waiting.poll();
        if (fault != null) {
            soon(fault, scene.reseed("command").nextBoolean() && !Proxies.isProxy(node) ? node : anyVictim(), 5_000);
        }
    }

    /** Called when the node reaches a rare place, for the given time in this run. */
    public void markReached(int node, long times) {
        if (scene != null && scene.random().nextDouble() * times < markShare) {
            soon(anyKind(), node, pick(scene.random(), 1, 1_000));
        }
    }

    /** During a pause, only {@link #strikeForEver} lets a fault happen. */
    public void setPaused(boolean pauses) {
        scene.isPaused = pauses;
    }

    public void soon(Fault fault, int node, long maxMicros) {
        long micros = scene.random().nextLong(maxMicros);
        scene.cluster().world().afterMicros(micros, scene.unlessFrozen(() -> strike(fault, node)));
    }

    /** Lets one more fault happen, which lasts until it is healed. */
    public void strikeForEver() {
        if (!planned.isEmpty()) {
            scene.reseed("fault without an end");
            hit(anyKind(), victims(anyVictim()), Hit.FOREVER);
        }
    }

    /** Lets this fault hit these nodes until it is healed. */
    public void strikeForEver(Fault fault, List<Integer> victims) {
        hit(fault, victims, Hit.FOREVER);
    }

    private void strike(Fault fault, int node) {
        if (scene.isPaused) {
            return;
        }
        Random random = scene.reseed(fault.name());
        List<Integer> victims = victims(node);
        if (random.nextInt(8) == 0) {
            repeat(fault, victims, scene.between(2, 8));
        } else {
            hit(fault, victims, duration());
        }
        if (random.nextDouble() >= closeShare) {
            return;
        }
        if (random.nextInt(3) == 0) {
            int partition = anyPartition();
            awaitSuccessor(partition, scene.cluster().leaderOf(partition), ELECTION_MILLIS);
        } else {
            soon(anyKind(), node, pick(random, 100, 5_000, 200_000));
        }
    }

    private void repeat(Fault fault, List<Integer> victims, int times) {
        if (scene.isPaused) {
            return;
        }
        long millis = scene.aboutMillis(150);
        hit(fault, victims, millis);
        if (times > 1) {
            scene.later(millis + scene.aboutMillis(150), () -> repeat(fault, victims, times - 1));
        }
    }

    private void awaitSuccessor(int partition, int former, long millis) {
        int leader = scene.cluster().leaderOf(partition);
        if (leader != 0 && leader != former) {
            soon(anyKind(), leader, pick(scene.random(), 100, 100_000));
        } else if (millis > 0) {
            scene.later(1, () -> awaitSuccessor(partition, former, millis - 1));
        }
    }

    // ---- what, where and for how long

    private Fault anyKind() {
        return scene.oneOf(planned).fault;
    }

    private int anyPartition() {
        return scene.random().nextInt(scene.cluster().config().partitions());
    }

    /** Returns a leader in half of the calls, because a fault of a leader does most harm. */
    private int anyVictim() {
        int leader = scene.cluster().leaderOf(anyPartition());
        return leader != 0 && scene.random().nextBoolean()
                ? leader
                : scene.cluster().anyNode(scene.random());
    }

    private List<Integer> victims(int node) {
        SimCluster cluster = scene.cluster();
        Optional<String> zone = cluster.member(node).zone();
        Predicate<Integer> isHit = switch (scene.random().nextInt(10)) {
            case 0 -> other -> true;
            case 1 -> other -> other != node;
            case 2 -> other -> other == node || scene.random().nextBoolean();
            case 3 ->
                other -> zone.isEmpty()
                        ? other == node
                        : zone.equals(cluster.member(other).zone());
            default -> other -> other == node;
        };
        return cluster.nodes().stream().filter(isHit).toList();
    }

    private long duration() {
        long commandMillis = scene.cluster().options().commandTimeoutMillis;
        if (scene.random().nextDouble() < longShare) {
            return pick(scene.random(), Hit.FOREVER, 2 * commandMillis + 3_000, 2 * commandMillis + 3_000);
        }
        return scene.random().nextLong(pick(scene.random(), 10L, 100L, 700L, 1_500L, 2 * commandMillis));
    }

    private void hit(Fault fault, List<Integer> victims, long millis) {
        SimCluster cluster = scene.cluster();
        if (ProxyFaults.ALL.contains(fault)) {
            tryToHit(new Hit(scene, fault, scene.oneOf(cluster.proxies().all()), victims, 0, millis));
            return;
        }
        scene.heal(trouble -> trouble.is(Fault.Trait.ALONE));
        List<Integer> rest =
                cluster.nodes().stream().filter(node -> !victims.contains(node)).toList();
        boolean splits = !rest.isEmpty() && scene.random().nextBoolean();
        for (int node : victims) {
            List<Integer> all =
                    cluster.nodes().stream().filter(other -> other != node).toList();
            List<Integer> others = splits ? rest : Draws.some(scene.random(), all, 1);
            Hit hit = new Hit(scene, fault, node, others, anyPartition(), millis);
            if (cluster.nodes().contains(node) && tryToHit(hit) && fault.is(Fault.Trait.GLOBAL)) {
                return;
            }
        }
    }

    private boolean tryToHit(Hit hit) {
        boolean isPossible = hit.fault().isPossible().test(hit);
        if (isPossible) {
            scene.cluster().note(hit.toString());
            scene.record(hit);
            hit.fault().effect().accept(hit);
            coverage.saw(PREFIX + hit.fault().name());
        }
        return isPossible;
    }

    @Override
    public String toString() {
        return planned.toString();
    }
}
