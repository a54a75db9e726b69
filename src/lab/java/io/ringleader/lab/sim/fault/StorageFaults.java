package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.Draws.pick;
import static io.ringleader.lab.sim.fault.Fault.Trait.COSTS_FILES;
import static io.ringleader.lab.sim.fault.Fault.Trait.MASKED;
import static io.ringleader.lab.sim.fault.Fault.Trait.SLOW_FAILOVER;

import io.ringleader.lab.sim.DiskFault;
import io.ringleader.lab.sim.DiskFaults;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.loop.Clock;
import io.ringleader.node.Node;
import java.util.List;
import java.util.stream.Stream;

/** Faults of disks. */
final class StorageFaults {
    /** Tasks that need the disk must wait, and all other work of the node must continue. */
    static final Fault HANGING = Fault.ofProcess("hanging disk", StorageFaults::hang, SLOW_FAILOVER, MASKED);

    static final Fault FULL = Fault.of("full disk", StorageFaults::fill, COSTS_FILES, MASKED);
    static final Fault FAILED_READ = Fault.of("failed read", StorageFaults::failRead);
    static final List<Fault> ALL = List.of(
            HANGING,
            Fault.of("slow syncs", StorageFaults::slowSyncs, SLOW_FAILOVER, MASKED),
            Fault.of("disk with delays", StorageFaults::delay, SLOW_FAILOVER),
            FULL,
            Fault.of("no file descriptors", StorageFaults::useUpDescriptors),
            Fault.of("failed sync", StorageFaults::failSync),
            FAILED_READ,
            Fault.of("failed write", hit -> strike(hit, DiskFault.FAILED_WRITE)),
            Fault.of("bit that flips on the way from the disk", hit -> strike(hit, DiskFault.FLIP_ON_READ)),
            Fault.of("damage of what is durable", StorageFaults::damage, COSTS_FILES)
                    .onlyIf(StorageFaults::mayLoseData),
            Fault.ofProcess("files deleted", StorageFaults::deleteFiles, COSTS_FILES)
                    .onlyIf(StorageFaults::mayLoseData),
            Fault.of("disk lost", StorageFaults::loseDisk, COSTS_FILES, MASKED).onlyIf(StorageFaults::mayLoseData));

    private static final long NOTICE_MILLIS = 2_000;
    private static final int DELAY_MAX_MILLIS = 6_000;

    private StorageFaults() {}

    private static void hang(Hit hit) {
        hit.cluster().stallDisk(hit.node(), Hit.FOREVER);
        hit.lastsInProcess("disk hangs", () -> hit.cluster().stallDisk(hit.node(), 0));
    }

    private static void slowSyncs(Hit hit) {
        SimCluster cluster = hit.cluster();
        long more = pick(hit.random(), 50, 300, 800, 3_000);
        cluster.syncDelay(hit.node(), cluster.syncMillis(hit.node()) + more);
        // Each occurrence has a state of its own, because it must take back what it has added.
        String state = "slow syncs " + hit.random().nextLong();
        hit.lasts(state, () -> {
            cluster.syncDelay(hit.node(), cluster.syncMillis(hit.node()) - more);
            // A task with many syncs would otherwise outlast its fault by minutes.
            cluster.world().after(more, () -> cluster.finishDiskWork(hit.node()));
        });
    }

    private static void delay(Hit hit) {
        SimCluster cluster = hit.cluster();
        cluster.diskDelay(
                hit.node(), hit.scene().between(2, pick(hit.random(), 50, DELAY_MAX_MILLIS)) * Clock.NANOS_PER_MILLI);
        hit.lasts("disk with delays", () -> cluster.diskDelay(hit.node(), cluster.options().diskDelayNanos));
    }

    private static void fill(Hit hit) {
        hit.disk().faults().setCapacityBytes(0);
        hit.lasts("disk full", () -> hit.disk().faults().setCapacityBytes(Long.MAX_VALUE));
    }

    private static void useUpDescriptors(Hit hit) {
        hit.disk().faults().setDescriptorsGone(true);
        hit.lasts("no descriptors", () -> hit.disk().faults().setDescriptorsGone(false));
    }

    /**
     * Any mixture of the old and the new sectors is durable, and the node must end. When it starts again, its reads
     * still return the new bytes from the page cache, but the node must not treat these bytes as durable.
     */
    private static void failSync(Hit hit) {
        String where = pick(hit.random(), "snapshots", "wal", "wal", "");
        hit.disk().faults().failSyncs(DiskFaults.once(path -> path.startsWith(where)));
        awaitsAccess(hit, "a failed sync of " + where);
    }

    private static void failRead(Hit hit) {
        hit.disk().faults().failReads(DiskFaults.once(access -> true));
        awaitsAccess(hit, hit.fault().name());
    }

    private static void strike(Hit hit, DiskFault fault) {
        fault.strike(hit.disk(), hit.random());
        awaitsAccess(hit, hit.fault().name());
    }

    /** The node must notice the damage, and set its files aside or refuse to start. */
    private static void damage(Hit hit) {
        DiskFault kind = hit.scene()
                .oneOf(Stream.of(DiskFault.values())
                        .filter(DiskFault::costsState)
                        .toList());
        hit.scene().atlas().strike(hit.node(), kind, hit.random());
        awaitsAccess(hit, hit.fault().name());
        if (hit.isUp() && hit.random().nextBoolean()) {
            NodeFaults.restart(hit); // a node reads most of its files only when it starts
        }
    }

    /** A node seldom reads its disk, so the fault waits longer than other faults last. */
    private static void awaitsAccess(Hit hit, String what) {
        hit.cluster().noteDiskFault(hit.node(), what);
        hit.longer(hit.random().nextInt(5_000))
                .lasts("faulty disk", () -> hit.disk().faults().clear());
    }

    /** A cleaner deletes files. The node must keep running until the operator restarts it. */
    private static void deleteFiles(Hit hit) {
        SimCluster cluster = hit.cluster();
        String suffix = pick(hit.random(), ".log", ".log", "1.log", ".snap", ".tmp", ".newest");
        List<String> paths = hit.disk().paths().stream()
                .filter(path -> path.endsWith(suffix))
                .toList();
        paths.forEach(hit.disk()::deleteBehindNode);
        cluster.noteDiskFault(hit.node(), "deletion of *" + suffix);
        Node node = cluster.node(hit.node());
        if (suffix.equals(".log") && paths.stream().anyMatch(path -> path.startsWith("wal/"))) {
            requireNoMoreSyncs(hit, node);
        }
        hit.longer(hit.random().nextInt(5_000)).lastsInProcess("files deleted", () -> {
            cluster.kill(hit.node());
            hit.scene().start(hit.node());
        });
    }

    /** Another trouble of the node, such as a pause, may delay its check. */
    private static void requireNoMoreSyncs(Hit hit, Node node) {
        SimCluster cluster = hit.cluster();
        long deletedMillis = cluster.nowMillis();
        hit.scene().later(NOTICE_MILLIS, () -> {
            long syncs = node.logSyncs();
            boolean isDelayed = hit.scene().harmSince(deletedMillis - DELAY_MAX_MILLIS).stream()
                            .filter(trouble -> trouble.nodes.equals(List.of(hit.node())))
                            .count()
                    > 1;
            hit.scene().later(NOTICE_MILLIS, () -> {
                if (!isDelayed && node.logSyncs() > syncs) {
                    throw cluster.failure("Node " + hit.node() + " acknowledges writes to a deleted log");
                }
            });
        });
    }

    private static boolean mayLoseData(Hit hit) {
        return hit.scene().atlas().mayDamage(hit.node());
    }

    private static void loseDisk(Hit hit) {
        if (hit.isUp()) {
            hit.cluster().crash(hit.node());
        }
        hit.scene().operators().empty(hit.node());
        hit.staysDown();
    }
}
