package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.fault.Fault.Trait.GLOBAL;

import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SecondProcess;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;

/**
 * Operators take a snapshot of a machine, and start it: on another machine for a test, or later on the same machine.
 */
final class MachineCopies {
    static final Fault REVERTED =
            Fault.of("machine reverted to a snapshot", MachineCopies::planRevert, Fault.Trait.COSTS_FILES);

    static final List<Fault> ALL = List.of(
            Fault.of("copy of a machine", MachineCopies::startCopy, GLOBAL)
                    .onlyIf(hit -> !hit.scene().has(Scene.SECOND_PROCESS))
                    .onlyIf(hit -> hit.cluster().ring().has(hit.node())
                            && !hit.cluster().isSwitching()
                            && hit.scene().atlas().isWhole(hit.node())),
            REVERTED);

    private static final long LOOK_MILLIS = 300;
    private static final int SNAPSHOTS_MAX = 3;
    private static final int ALONE_MAX_MILLIS = 4_000;
    private static final long STRAY_MILLIS = 20;

    private MachineCopies() {}

    /** A test empties the copy. The copy could take the place of the real node only while that node is down. */
    private static void startCopy(Hit hit) {
        MemoryDisk disk = hit.disk().copy(hit.random().nextLong());
        if (hit.isUp()) {
            hit.cluster().kill(hit.node());
            hit.staysDown();
        }
        SecondProcess copy = SecondProcess.forTests(hit.cluster(), hit.node(), disk);
        hit.lasts(Scene.SECOND_PROCESS, copy::kill);
        hit.scene().later(hit.random().nextLong(hit.millis() % Hit.FOREVER + 1), copy.sender("flush_all\r\n"));
    }

    /** Keeps a snapshot of the machine. A machine keeps its first snapshot and a few of its latest snapshots. */
    static void takeSnapshot(Scene scene, int node) {
        if (scene.atlas().isWhole(node)
                && !scene.cluster().isSwitching()
                && !scene.cluster().rafts(node).isEmpty()) {
            List<MachineSnapshot> kept = snapshotsOf(scene, node);
            if (kept.size() == SNAPSHOTS_MAX) {
                kept.remove(1);
            }
            kept.add(MachineSnapshot.of(scene.cluster(), node));
        }
    }

    private static List<MachineSnapshot> snapshotsOf(Scene scene, int node) {
        return scene.snapshots.computeIfAbsent(scene.cluster().member(node), _ -> new ArrayList<>());
    }

    private static void planRevert(Hit hit) {
        takeSnapshot(hit.scene(), hit.node());
        List<MachineSnapshot> kept = snapshotsOf(hit.scene(), hit.node());
        if (hit.isUp() && hit.random().nextBoolean()) {
            NodeFaults.restart(hit); // the upgrade for which the snapshot was taken
        }
        if (!kept.isEmpty()) {
            revertWhenNoticed(hit, hit.scene().oneOf(kept));
        }
    }

    /**
     * Puts the machine back as soon as all other nodes have a later state of its log on their disks. Before that, the
     * cluster promises nothing, see docs/rare-procedures.md.
     */
    private static void revertWhenNoticed(Hit hit, MachineSnapshot snapshot) {
        SimCluster cluster = hit.cluster();
        int node = hit.node();
        if (!hit.scene().isPaused
                && cluster.nodes().contains(node)
                && snapshot.repartitions() == cluster.repartitions()
                && cluster.member(node).equals(snapshot.machine())
                && cluster.nodes().stream()
                        .allMatch(other -> other == node || snapshot.isOlderThanMarkOn(cluster.disk(other)))
                && hit.scene().atlas().mayDamage(node)) {
            revert(hit, snapshot);
        } else {
            hit.scene().later(LOOK_MILLIS, () -> revertWhenNoticed(hit, snapshot));
        }
    }

    private static void revert(Hit hit, MachineSnapshot snapshot) {
        SimCluster cluster = hit.cluster();
        int node = hit.node();
        boolean hasOldFile = hit.random().nextBoolean();
        cluster.note(
                "machine " + node + " is reverted to a snapshot" + (snapshot.hasSoleVoter() ? " of a sole voter" : "")
                        + (hasOldFile
                                ? ", with the file of ring "
                                        + snapshot.file().ringConfig().version()
                                : ""));
        if (hit.isUp()) {
            cluster.crash(node);
        }
        cluster.revert(node, snapshot);
        if (hasOldFile) {
            cluster.configure(node, snapshot.file());
        }
        hit.staysDown();
        if (hit.random().nextBoolean()) {
            LinkFaults.isolate(hit.longer(hit.random().nextInt(ALONE_MAX_MILLIS)));
        }
        writeWhileUnaware(hit.scene(), node);
    }

    /** Clients outside the promise write to the old data, so that its log grows beyond the logs of the other nodes. */
    private static void writeWhileUnaware(Scene scene, int node) {
        SimCluster cluster = scene.cluster();
        if (cluster.isUnaware(node)) {
            TextClient client = cluster.clientHost().strayClient(node);
            client.sendWithin(LOOK_MILLIS, TextClient.set("stray", 0, "x"), answer -> client.close());
            scene.later(scene.aboutMillis(STRAY_MILLIS), () -> writeWhileUnaware(scene, node));
        }
    }
}
