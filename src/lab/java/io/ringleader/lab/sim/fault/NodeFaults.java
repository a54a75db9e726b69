package io.ringleader.lab.sim.fault;

/** Faults of machines and processes, and commands of operators. */
final class NodeFaults {
    private NodeFaults() {}

    /** After this time, the clients of a silent machine give up their connections. */
    private static final long SILENT_MAX_MILLIS = 10_000;

    /** One machine loses its power, and falls silent. Any part of its unsynced writes may be lost. */
    static final Fault POWER_LOSS = Fault.at(
            "power loss",
            Scene::anyUpPreferablyLeader,
            (scene, node) -> scene.cluster().crashSilently(node, SILENT_MAX_MILLIS));

    /**
     * A machine loses its power in the middle of one of the next changes of its disk. Such a change is a create, write,
     * truncate, sync, rename or delete.
     */
    static final Fault POWER_LOSS_AT_WRITE = Fault.at(
            "power loss at a write",
            Scene::anyUpPreferablyLeader,
            (scene, node) -> scene.cluster().crashAtChange(node, scene.between(1, 40)));

    /**
     * Picks a node that is down. When this node next starts, it loses its power during one of the first changes of its
     * disk.
     */
    static final Fault POWER_LOSS_IN_RECOVERY = Fault.at(
            "power loss in recovery",
            Scene::anyDown,
            (scene, node) -> scene.cluster().crashAtChange(node, scene.between(1, 10)));

    /** A process is killed. The operating system and all written bytes stay. */
    static final Fault PROCESS_KILLED = Fault.at(
            "process killed",
            Scene::anyUpPreferablyLeader,
            (scene, node) -> scene.cluster().kill(node));

    /** All machines lose their power at once. */
    static final Fault ALL_LOSE_POWER = Fault.at("all lose power", Scene::anyUp, (scene, any) -> {
        scene.cluster().nodes().stream().filter(scene.cluster()::isUp).forEach(scene.cluster()::crash);
    });

    /** A node dies and restarts several times, each time before it has recovered fully. */
    static final Fault RESTART_STORM =
            Fault.at("restart storm", Scene::anyNode, (scene, node) -> restartAgain(scene, node, scene.between(3, 8)));

    private static void restartAgain(Scene scene, int node, int times) {
        if (scene.cluster().isUp(node)) {
            if (scene.random().nextBoolean()) {
                scene.cluster().crash(node);
            } else {
                scene.cluster().kill(node);
            }
        }
        scene.start(node);
        if (times > 1) {
            scene.later(scene.aboutMillis(150), () -> restartAgain(scene, node, times - 1));
        }
    }

    /** A process pauses and then continues. Other nodes may believe that it is dead. */
    static final Fault PAUSE = Fault.at(
            "pause",
            Scene::anyUpPreferablyLeader,
            (scene, node) -> scene.cluster().pause(node, scene.aboutMillis(900)),
            (scene, node) -> scene.cluster().wake(node));

    /** An operator asks a node to transfer a leadership to another node, which may be down. */
    static final Fault LEADERSHIP_TRANSFER = new Fault("leadership transfer", scene -> {
        int partition = scene.anyPartition();
        int leader = scene.cluster().leaderOf(partition);
        int target = leader == 0 ? 0 : scene.anyOther(leader);
        if (target == 0) {
            return false;
        }
        scene.cluster().note("partition " + partition + " is to go from " + leader + " to " + target);
        scene.cluster().node(leader).transferLeadership(partition, target);
        return true;
    });

    /**
     * A node takes a snapshot, even if the log is short, and even if another node still needs the entries in the log.
     */
    static final Fault SNAPSHOT_NOW = Fault.at("snapshot now", Scene::anyUp, (scene, node) -> {
        int partition = scene.anyPartition();
        scene.cluster().note("node " + node + " is to snapshot partition " + partition);
        scene.cluster().node(node).takeSnapshot(partition);
    });

    /** Replicas compare their states. The states must never differ, because the simulated memory has no faults. */
    static final Fault REPLICAS_COMPARED = Fault.at(
            "replicas compared",
            Scene::anyUp,
            (scene, node) -> scene.cluster().node(node).compareReplicas());

    /** A node is stopped in good order. */
    static final Fault POLITE_STOP = Fault.at(
            "polite stop",
            Scene::anyUp,
            (scene, node) -> scene.cluster().stop(node),
            (scene, node) -> scene.cluster().endStop(node));
}
