package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.Draws.pick;
import static io.ringleader.lab.sim.fault.Fault.Trait.ALONE;
import static io.ringleader.lab.sim.fault.Fault.Trait.GLOBAL;
import static io.ringleader.lab.sim.fault.Fault.Trait.HARMLESS;
import static io.ringleader.lab.sim.fault.Fault.Trait.LATE;
import static io.ringleader.lab.sim.fault.Fault.Trait.MASKED;
import static io.ringleader.lab.sim.fault.Fault.Trait.SLOW_FAILOVER;

import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.SecondProcess;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Faults of machines and processes, and commands of operators. */
public final class NodeFaults {
    /** A process is killed. The operating system and all written bytes stay. */
    static final Fault KILLED = Fault.ofProcess("process killed", hit -> down(hit, hit.cluster()::kill), MASKED);

    /** A process stands still. Its client loop stops first, so the other loops pass on what they already have. */
    public static final Fault PAUSED =
            Fault.ofProcess("pause that begins at the client loop", NodeFaults::pauseSlowly, LATE);

    static final Fault STORE_HANGS =
            Fault.ofProcess("store loop stands still", hit -> stall(hit, "store"), LATE, SLOW_FAILOVER);

    static final List<Fault> ALL = List.of(
            KILLED,
            PAUSED,
            Fault.ofProcess("pause", hit -> pause(hit, hit.cluster()::pause), LATE, MASKED),
            STORE_HANGS,
            Fault.ofProcess(
                    "one loop stands still",
                    hit -> stall(hit, pick(hit.random(), "raft", "snapshot", "read")),
                    LATE,
                    SLOW_FAILOVER),
            Fault.ofProcess("stop in good order", hit -> down(hit, hit.cluster()::stop), MASKED),
            Fault.ofProcess("restart", NodeFaults::restart, MASKED),
            Fault.ofProcess("restart with a long log to read", NodeFaults::restartSlowly, SLOW_FAILOVER, MASKED),
            Fault.ofProcess("power loss", hit -> down(hit, hit.cluster()::crash), MASKED),
            Fault.ofProcess("power loss without resets", hit -> down(hit, hit.cluster()::crashSilently), MASKED, LATE),
            Fault.of("power loss at a write or in recovery", NodeFaults::losePowerAtChange),
            Fault.of("leadership transfer", NodeFaults::transfer, GLOBAL, Fault.Trait.ROUTINE)
                    .onlyIf(hit -> !hit.others().isEmpty() && hit.cluster().leaderOf(hit.partition()) != 0),
            Fault.ofProcess("snapshot now", NodeFaults::takeSnapshots, HARMLESS),
            Fault.ofProcess(
                    "replicas compared", hit -> hit.cluster().probe(hit.node()).compareReplicas(), HARMLESS),
            Fault.ofProcess("second process with the same id", NodeFaults::startTwin, HARMLESS, ALONE, GLOBAL)
                    .onlyIf(NodeFaults::isWellConnected),
            Fault.of("second process amid other faults", NodeFaults::startTwin, SLOW_FAILOVER, GLOBAL)
                    .onlyIf(hit -> !hit.scene().has(Scene.SECOND_PROCESS)),
            Fault.ofProcess(
                            "second process while the node hears nothing",
                            NodeFaults::replaceForAWhile,
                            SLOW_FAILOVER,
                            GLOBAL)
                    .onlyIf(hit -> !hit.scene().has(Scene.SECOND_PROCESS)),
            OtherConfiguration.FAULT);

    /** The other loops of a process stop this much later than its client loop. */
    private static final long PAUSING_MILLIS = 150;

    private static final long CONNECTED_MILLIS = 5_000;

    private NodeFaults() {}

    private static void down(Hit hit, IntConsumer how) {
        how.accept(hit.node());
        hit.staysDown();
    }

    static void restart(Hit hit) {
        hit.cluster().kill(hit.node());
        hit.scene().start(hit.node());
    }

    private static void restartSlowly(Hit hit) {
        restart(hit);
        stall(hit, pick(hit.random(), "read", "read", "store"));
    }

    private static void takeSnapshots(Hit hit) {
        hit.cluster().rafts(hit.node()).keySet().forEach(hit.cluster().probe(hit.node())::takeSnapshot);
    }

    private static void stall(Hit hit, String loop) {
        hit.cluster().stallLoop(hit.node(), loop, Hit.FOREVER);
        hit.lastsInProcess(loop + " loop stalled", () -> hit.cluster().stallLoop(hit.node(), loop, 0));
    }

    static void pause(Hit hit, BiConsumer<Integer, Long> how) {
        how.accept(hit.node(), Hit.FOREVER);
        hit.lasts("paused", () -> hit.cluster().wake(hit.node()));
    }

    private static void pauseSlowly(Hit hit) {
        SimCluster cluster = hit.cluster();
        stall(hit, "client");
        hit.lasts("paused", () -> cluster.wake(hit.node()));
        cluster.world().after(PAUSING_MILLIS, () -> {
            if (cluster.isStalled(hit.node(), "client")) {
                cluster.pause(hit.node(), Hit.FOREVER);
            }
        });
    }

    /**
     * Cuts the power in the middle of one of the next changes of the disk. If the node is down, it is recovering then.
     */
    private static void losePowerAtChange(Hit hit) {
        if (hit.isUp() && hit.random().nextInt(3) == 0) {
            hit.cluster().kill(hit.node());
        }
        hit.cluster().crashAtChange(hit.node(), hit.scene().between(1, hit.isUp() ? 40 : 10));
        hit.lasts("about to lose power", () -> hit.disk().losePowerAfter(Long.MAX_VALUE / 2));
    }

    /** The target may be down, or may have no replica. */
    private static void transfer(Hit hit) {
        int leader = hit.cluster().leaderOf(hit.partition());
        int target = leader == hit.node() ? hit.others().get(0) : hit.node();
        hit.cluster().note("partition " + hit.partition() + " is to go from " + leader + " to " + target);
        hit.cluster().probe(leader).transferLeadership(hit.partition(), target);
    }

    /** The other nodes must keep the process to which they are connected. Amid faults, they may accept the second process. */
    private static void startTwin(Hit hit) {
        SimCluster cluster = hit.cluster();
        SecondProcess twin = new SecondProcess(cluster, hit.node());
        hit.lasts(Scene.SECOND_PROCESS, twin::kill);
        // If its clients use only some partitions, the partitions disagree about which process is the node.
        List<Integer> all =
                IntStream.range(0, cluster.config().partitions()).boxed().toList();
        twin.keepBusy(Draws.some(hit.random(), all, pick(hit.random(), 0, 1, 1, 1, 3)).stream()
                .map(partition -> "delete " + cluster.keyOf(partition, 0)) // no client needs these keys
                .map(delete -> hit.random().nextInt(3) == 0 ? delete : TextClient.transaction(delete + "\r\n"))
                .toList());
    }

    /** The other nodes accept the second process, while the commands of the first process still wait for their results. */
    private static void replaceForAWhile(Hit hit) {
        Hit longer = hit.longer(5 * hit.cluster().options().electionTimeoutMillis);
        startTwin(longer);
        hit.cluster().nodes().stream()
                .filter(other -> other != hit.node())
                .forEach(other -> LinkFaults.cut(longer, other, hit.node()));
    }

    /** Suppose the node has just lost its connections. Then the other nodes would accept the second process instead. */
    private static boolean isWellConnected(Hit hit) {
        SimCluster cluster = hit.cluster();
        return !hit.others().isEmpty()
                && cluster.ring().version() == 1
                && cluster.options().lookUpMillis == 0
                && hit.scene().harmSince(cluster.nowMillis() - CONNECTED_MILLIS).isEmpty();
    }
}
