package io.ringleader.lab.sim.fault;

import io.ringleader.config.RingRecord;
import io.ringleader.config.RingRecord.Member;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.ring.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The ways in which operators change the nodes of a cluster. */
final class RingChanges {
    private static final List<Integer> NUMBERS_OF_REPLICAS = List.of(1, 3, 5);
    private static final long CANCELLED_AFTER_MILLIS = 400;

    private RingChanges() {}

    /** Proposes the next ring, or returns empty if the change is not possible now. */
    private interface Change {
        Optional<RingRecord> of(Scene scene, RingRecord now);
    }

    private static Fault ordered(String name, Change change) {
        return Fault.of(
                name,
                hit -> change.of(hit.scene(), hit.cluster().ring())
                        .ifPresent(hit.scene().operators()::order),
                Fault.Trait.GLOBAL);
    }

    /** Returns the next version of the ring, with these nodes and the present addresses of their machines. */
    private static RingRecord next(Scene scene, RingRecord now, int replicas, List<Integer> nodes) {
        return now.withVersion(now.version() + 1)
                .withNodes(replicas, nodes.stream().map(scene.cluster()::member).toList());
    }

    static RingRecord withTrueAddresses(Scene scene, RingRecord now) {
        return next(scene, now, now.replicas(), now.nodeIds());
    }

    /** Adds one or two machines. */
    static final Fault NODES_ADDED =
            ordered("nodes added", RingChanges::withMore).and(Fault.Trait.ROUTINE);

    private static Optional<RingRecord> withMore(Scene scene, RingRecord now) {
        List<Integer> spares = scene.cluster().spares().stream()
                .filter(node -> !now.nodeIds().contains(node))
                .toList();
        if (spares.isEmpty()) {
            return Optional.empty();
        }
        List<Integer> nodes = new ArrayList<>(now.nodeIds());
        int first = scene.random().nextInt(spares.size());
        int count = Math.min(spares.size(), scene.between(1, 2));
        for (int i = 0; i < count; i++) {
            nodes.add(spares.get((first + i) % spares.size()));
        }
        return Optional.of(next(scene, now, now.replicas(), nodes));
    }

    /** Removes one machine from the ring. The machine stays in use until it has no replicas any more. */
    static final Fault NODE_REMOVED = ordered(
                    "node removed",
                    (scene, now) -> without(scene, now, scene.oneOf(now.nodes()).id()))
            .and(Fault.Trait.ROUTINE);

    private static Optional<RingRecord> without(Scene scene, RingRecord now, int node) {
        if (now.nodes().size() == now.replicas()) {
            return Optional.empty();
        }
        return Optional.of(next(
                scene,
                now,
                now.replicas(),
                now.nodeIds().stream().filter(other -> other != node).toList()));
    }

    /**
     * Stops a machine, and only then removes it from the ring. If a later ring uses the machine again, the machine
     * still has its old disk.
     */
    static final Fault NODE_GONE = ordered("node gone for good", (scene, now) -> {
        int node = scene.oneOf(now.nodes()).id();
        Optional<RingRecord> next = without(scene, now, node);
        if (next.isEmpty()
                || !scene.cluster().nodes().contains(node)
                || !scene.atlas().mayDamage(node)) {
            return Optional.empty();
        }
        scene.cluster().putAway(node);
        return next;
    });

    /**
     * Replaces a machine by another machine with the same id, another address, and an empty disk. Only one machine at a
     * time is replaced. Suppose two nodes had new addresses that are not in the ring yet: then these two nodes would
     * not find each other.
     */
    static final Fault MACHINE_REPLACED = ordered("machine replaced", (scene, now) -> {
                SimCluster cluster = scene.cluster();
                int node = scene.oneOf(now.nodes()).id();
                boolean areAllFound =
                        now.nodes().stream().allMatch(member -> member.equals(cluster.member(member.id())));
                if (!areAllFound
                        || !cluster.nodes().contains(node)
                        || !scene.atlas().mayDamage(node)) {
                    return Optional.empty();
                }
                cluster.putAway(node);
                scene.operators().empty(node);
                cluster.moveMachine(node);
                return Optional.of(withTrueAddresses(scene, now));
            })
            .and(Fault.Trait.COSTS_FILES);

    /** Changes the number of replicas of each partition, and adds machines if the ring has too few. */
    static final Fault OTHER_REPLICAS = ordered("another number of replicas", RingChanges::withOtherReplicas)
            .and(Fault.Trait.ROUTINE);

    private static Optional<RingRecord> withOtherReplicas(Scene scene, RingRecord now) {
        int replicas = scene.oneOf(NUMBERS_OF_REPLICAS);
        List<Integer> nodes = Stream.concat(now.nodeIds().stream(), scene.cluster().spares().stream())
                .distinct()
                .limit(Math.max(replicas, now.nodes().size()))
                .toList();
        return replicas == now.replicas() || replicas > nodes.size()
                ? Optional.empty()
                : Optional.of(next(scene, now, replicas, nodes));
    }

    /** Changes the placement from spread to copysets, or back. */
    static final Fault OTHER_PLACEMENT = ordered("another placement", (scene, now) -> {
                Layout other = now.layout() == Layout.SPREAD ? Layout.COPYSETS : Layout.SPREAD;
                return Optional.of(withTrueAddresses(scene, now).withLayout(other));
            })
            .and(Fault.Trait.ROUTINE);

    /**
     * Cancels a change of the ring, usually before the replicas have moved: applies the former ring again, with a
     * higher version.
     */
    static final Fault CANCELLED = Fault.of(
            "change cancelled",
            hit -> {
                Scene scene = hit.scene();
                RingRecord before = scene.cluster().ring();
                Optional<RingRecord> next = any(scene, before);
                next.ifPresent(ring -> {
                    scene.operators().order(ring);
                    scene.later(scene.aboutMillis(CANCELLED_AFTER_MILLIS), () -> {
                        RingRecord now = scene.cluster().ring();
                        if (now.equals(ring)) {
                            scene.operators().order(next(scene, now, before.replicas(), before.nodeIds()));
                        }
                    });
                });
            },
            Fault.Trait.GLOBAL);

    /** Two operators apply different rings without knowing of each other. */
    static final Fault TWO_AT_ONCE = Fault.of(
            "two changes at once",
            hit -> {
                Scene scene = hit.scene();
                Optional<RingRecord> one = any(scene, scene.cluster().ring());
                Optional<RingRecord> other = any(scene, scene.cluster().ring());
                one.ifPresent(scene.operators()::order);
                other.filter(ring -> !other.equals(one)).ifPresent(scene.operators()::order);
            },
            Fault.Trait.GLOBAL);

    private static Optional<RingRecord> any(Scene scene, RingRecord now) {
        return switch (scene.random().nextInt(3)) {
            case 0 -> withMore(scene, now);
            case 1 -> without(scene, now, scene.oneOf(now.nodes()).id());
            default -> withOtherReplicas(scene, now);
        };
    }

    /**
     * A node restarts with an old configuration file. The file has a ring that was once in force and that contains the
     * node with its present address.
     */
    static final Fault OLDER_FILE = Fault.ofProcess("older file", hit -> {
        Scene scene = hit.scene();
        int node = hit.node();
        SimCluster cluster = scene.cluster();
        Member self = cluster.member(node);
        List<RingRecord> rings = scene.operators().rings().stream()
                .filter(ring -> ring.nodes().contains(self))
                .toList();
        if (!rings.isEmpty()) {
            RingRecord older = scene.oneOf(rings);
            cluster.note("node " + node + " starts again with the file of ring " + older.version());
            cluster.kill(node);
            cluster.configure(node, cluster.file(older));
            scene.start(node);
        }
    });

    static final List<Fault> ALL = List.of(
            NODES_ADDED,
            NODE_REMOVED,
            NODE_GONE,
            MACHINE_REPLACED,
            OTHER_REPLICAS,
            OTHER_PLACEMENT,
            CANCELLED,
            TWO_AT_ONCE,
            OLDER_FILE);
}
