package io.ringleader.lab.sim.fault;

import io.ringleader.lab.sim.DiskFault;
import java.util.List;
import java.util.stream.Stream;

/** Faults of disks. */
final class StorageFaults {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final List<DiskFault> COSTING_STATE =
            Stream.of(DiskFault.values()).filter(DiskFault::costsState).toList();

    private static final Fault.Hit NO_MORE_FAULTS =
            (scene, node) -> scene.cluster().disk(node).faults().clear();

    private StorageFaults() {}

    /**
     * A sync fails, and any mixture of the old and the new sectors is durable. The node must end. When it starts again,
     * its reads still return the new bytes from the page cache, but the node must not treat these bytes as durable.
     */
    static final Fault FAILED_SYNC = Fault.at(
            "failed sync",
            Scene::anyUpPreferablyLeader,
            (scene, node) -> {
                String where = scene.random().nextInt(3) == 0 ? "snapshots" : "wal";
                scene.cluster().noteDiskFault(node, "syncs of " + where + " fail");
                boolean[] failed = new boolean[1];
                scene.cluster().disk(node).failSyncs(path -> {
                    boolean fails = !failed[0] && path.startsWith(where);
                    failed[0] |= fails;
                    return fails;
                });
            },
            (scene, node) -> scene.cluster().disk(node).failSyncs(path -> false));

    /**
     * Creates a fault that happens once and destroys no stored data. Because of the fault, the node may end, or may
     * refuse one start.
     *
     * @throws IllegalArgumentException if the fault destroys stored data
     */
    static Fault passing(String name, DiskFault fault) {
        if (fault.costsState()) {
            throw new IllegalArgumentException(fault + " costs what is stored: only the atlas may allow it.");
        }
        return new Fault(
                name,
                scene -> {
                    int node = scene.anyNode();
                    boolean hit = fault.strike(scene.cluster().disk(node), scene.random());
                    if (hit) {
                        scene.cluster().noteDiskFault(node, name);
                    }
                    return hit;
                },
                NO_MORE_FAULTS);
    }

    /** Durable data is damaged. The node must notice this, and set its files aside or refuse to start. */
    static final Fault DURABLE_DAMAGE = new Fault(
            "damage of what is durable",
            scene -> {
                DiskFault kind = scene.oneOf(COSTING_STATE);
                return scene.atlas().strike(scene.anyNode(), kind, scene.random());
            },
            NO_MORE_FAULTS);

    /** A node loses its data directory, and restarts with an empty one. */
    static final Fault DISK_LOST = new Fault("disk lost", scene -> {
        int node = scene.random().nextBoolean() ? scene.anyNode() : scene.anyUpPreferablyLeader();
        if (node == 0 || !scene.atlas().mayDamage(node)) {
            return false;
        }
        if (scene.cluster().isUp(node)) {
            scene.cluster().crash(node);
        }
        scene.operators().empty(node);
        return true;
    });

    /** A disk becomes full, and has room again later. */
    static final Fault FULL_DISK = Fault.at(
            "full disk",
            Scene::anyNode,
            (scene, node) -> {
                scene.cluster().note("the disk of " + node + " is full");
                scene.cluster().disk(node).setCapacityBytes(0);
                scene.later(scene.aboutMillis(1_500), () -> {
                    scene.cluster().note("the disk of " + node + " has room again");
                    scene.cluster().disk(node).setCapacityBytes(Long.MAX_VALUE);
                });
            },
            (scene, node) -> scene.cluster().disk(node).setCapacityBytes(Long.MAX_VALUE));

    /** A node runs out of file descriptors, so that it can open no file. Later, it can open files again. */
    static final Fault NO_DESCRIPTORS = Fault.at(
            "no file descriptors",
            Scene::anyNode,
            (scene, node) -> {
                scene.cluster().note("node " + node + " can open no files");
                scene.cluster().disk(node).faults().setDescriptorsGone(true);
                scene.later(scene.aboutMillis(1_500), () -> {
                    scene.cluster().note("node " + node + " can open files again");
                    scene.cluster().disk(node).faults().setDescriptorsGone(false);
                });
            },
            (scene, node) -> scene.cluster().disk(node).faults().setDescriptorsGone(false));

    /**
     * Creates a fault that makes a disk slow for a while.
     *
     * @param mostMillis the upper limit for the delay of one task that uses the disk
     */
    static Fault slow(String name, int mostMillis) {
        Fault.Hit usual =
                (scene, node) -> scene.cluster().diskDelay(node, scene.cluster().options().diskDelayNanos);
        return Fault.at(
                name,
                Scene::anyUpPreferablyLeader,
                (scene, node) -> {
                    long millis = scene.between(2, mostMillis);
                    scene.cluster().note("the disk of " + node + " takes up to " + millis + " ms");
                    scene.cluster().diskDelay(node, millis * NANOS_PER_MILLI);
                    scene.later(scene.aboutMillis(1_000), () -> usual.at(scene, node));
                },
                usual);
    }

    /** A disk stalls for a while. Tasks that need the disk must wait, and all other work of the node must continue. */
    static final Fault STALLED = Fault.at(
            "disk that does not answer",
            Scene::anyUpPreferablyLeader,
            (scene, node) -> scene.cluster().stallDisk(node, scene.aboutMillis(1_500)),
            (scene, node) -> {
                if (scene.cluster().isUp(node)) {
                    scene.cluster().stallDisk(node, 0);
                }
            });
}
