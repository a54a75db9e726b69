package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.fault.Fault.Trait.ALONE;
import static io.ringleader.lab.sim.fault.Fault.Trait.GLOBAL;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SecondProcess;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.net.LogMark;
import io.ringleader.storage.LogPositions;
import io.ringleader.storage.NodeRecovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Operators take a snapshot of a machine, and start it: on another machine for a test, or later on the same machine.
 */
final class MachineCopies {
    static final List<Fault> ALL = List.of(
            Fault.of("copy of a machine", MachineCopies::startCopy, ALONE, GLOBAL)
                    .onlyIf(hit -> hit.cluster().ring().has(hit.node())
                            && hit.scene().atlas().isWhole(hit.node())),
            Fault.of("machine put back to a snapshot", MachineCopies::takeSnapshot)
                    .onlyIf(hit -> hit.scene().atlas().isWhole(hit.node())
                            && !hit.cluster().rafts(hit.node()).isEmpty()
                            && hit.scene().atlas().mayDamage(hit.node())));

    private static final long LOOK_MILLIS = 300;

    private MachineCopies() {}

    /** A test empties the copy. The copy could take the place of the real node only while that node is down. */
    private static void startCopy(Hit hit) {
        MemoryDisk disk = hit.disk().copy(hit.random().nextLong());
        if (hit.isUp()) {
            hit.cluster().kill(hit.node());
            hit.staysDown();
        }
        SecondProcess copy = SecondProcess.forTests(hit.cluster(), hit.node(), disk);
        hit.lasts("has a copy " + hit.random().nextLong(), copy::kill);
        hit.scene().later(hit.random().nextLong(hit.millis() % Hit.FOREVER + 1), copy.sender("flush_all\r\n"));
    }

    private static void takeSnapshot(Hit hit) {
        SimCluster cluster = hit.cluster();
        MemoryDisk snapshot = hit.disk().copy(hit.random().nextLong());
        try {
            NodeRecovery.Seen seen = NodeRecovery.look(snapshot);
            revertLater(
                    hit, snapshot, seen.cluster().foundingServer(), seen.log().positions());
        } catch (IOException e) {
            throw cluster.failure("The snapshot of machine " + hit.node() + " cannot be read", e);
        }
        if (hit.isUp() && hit.random().nextBoolean()) {
            NodeFaults.restart(hit); // the upgrade for which the snapshot was taken
        }
    }

    /**
     * Puts the machine back as soon as all other nodes have a later state of its log on their disks. Before that, the
     * cluster promises nothing, see docs/operations.md.
     */
    private static void revertLater(Hit hit, MemoryDisk snapshot, long log, LogPositions positions) {
        SimCluster cluster = hit.cluster();
        int node = hit.node();
        hit.scene().later(LOOK_MILLIS, () -> {
            boolean isNoticed = cluster.nodes().stream()
                    .filter(other -> other != node)
                    .allMatch(other -> marksOn(cluster.disk(other)).stream()
                            .anyMatch(mark -> mark.log() == log
                                    && positions.lacks(
                                            new LogPositions.Position(mark.segment(), mark.salt(), mark.offset()))));
            if (!isNoticed
                    || !cluster.nodes().contains(node)
                    || !hit.scene().atlas().mayDamage(node)) {
                revertLater(hit, snapshot, log, positions);
                return;
            }
            cluster.note("machine " + node + " is put back to its snapshot");
            if (hit.isUp()) {
                cluster.crash(node);
            }
            cluster.revert(node, snapshot);
            hit.staysDown();
        });
    }

    private static List<LogMark> marksOn(MemoryDisk disk) {
        boolean isSettled = disk.exists("nodes") && !disk.exists("nodes.tmp");
        String file = isSettled ? new String(disk.content("nodes"), StandardCharsets.UTF_8) : "";
        return LogMark.allIn(file);
    }
}
