package io.ringleader.lab.sim;

import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.fault.Scene;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;

/**
 * An operator who reverts any number of machines to snapshots from before a repartition, while a node with the new partitions
 * runs. The reverted nodes must serve nothing. The operator has kept the newer disks and returns to them, so no write is lost.
 */
final class Rollback {
    /** Within this time, a starting node has had a handshake with each running node. */
    private static final long CONTACT_MILLIS = 3_000;

    private static final int KEYS = 8;

    private final SimCluster cluster;
    private final RingRecord before;
    private final List<MachineSnapshot> snapshots;

    /** Takes the snapshots. Call this before the repartition. */
    Rollback(Scene scene) {
        cluster = scene.cluster();
        before = cluster.ring();
        snapshots = before.nodeIds().stream()
                .filter(node -> isInPlace(node)
                        && cluster.node(node).ring().orElseThrow().equals(before)
                        && !cluster.isUnaware(node)
                        && !cluster.rafts(node).isEmpty()
                        && scene.atlas().isWhole(node))
                .map(node -> MachineSnapshot.of(cluster, node))
                .toList();
    }

    /** Returns whether the node runs as a member of the cluster, at the address that the snapshots know. */
    private boolean isInPlace(int node) {
        return cluster.isUp(node)
                && cluster.node(node).ring().isPresent()
                && before.nodes().contains(cluster.member(node));
    }

    /**
     * Returns whether a machine was reverted.
     *
     * @param kill ends the process of a node, until the caller starts it again
     */
    boolean run(Random random, IntConsumer kill) {
        List<Integer> running =
                before.nodeIds().stream().filter(this::isInPlace).toList();
        if (running.isEmpty()) {
            return false;
        }
        int witness = running.get(random.nextInt(running.size()));
        List<Integer> reverted = new ArrayList<>();
        List<SecondProcess> processes = new ArrayList<>();
        for (MachineSnapshot snapshot : snapshots) {
            int node = snapshot.machine().id();
            if (node != witness && running.contains(node) && random.nextInt(4) > 0) {
                cluster.note("machine " + node + " is reverted to a snapshot from before the repartition");
                kill.accept(node);
                reverted.add(node);
                processes.add(SecondProcess.inPlaceOf(cluster, node, snapshot.disk(), cluster.file(before)));
            }
        }
        if (!reverted.isEmpty()) {
            cluster.runMillis(CONTACT_MILLIS + cluster.options().slowWorkMillis());
        }
        if (cluster.isUp(witness)) {
            requireNoService(reverted);
        }
        processes.forEach(SecondProcess::kill);
        return !reverted.isEmpty();
    }

    private void requireNoService(List<Integer> reverted) {
        List<String> answers = new ArrayList<>();
        for (int node : reverted) {
            for (int key = 0; key < KEYS; key++) {
                TextClient client = cluster.clientHost().strayClient(node);
                String command = key % 2 == 0 ? "get stray" + key : TextClient.set("stray" + key, 0, "x");
                client.sendWithin(CONTACT_MILLIS, command, answer -> {
                    answers.add(answer);
                    client.close();
                });
            }
        }
        cluster.runUntil(() -> answers.size() == KEYS * reverted.size(), 2 * CONTACT_MILLIS, "the strays give up");
        if (answers.stream().anyMatch(answer -> answer.endsWith("END") || answer.equals("STORED"))) {
            throw cluster.failure(
                    "Nodes " + reverted + " serve their partitions from before a repartition: " + answers);
        }
    }
}
