package io.ringleader.cli.admin;

import io.ringleader.cli.client.Leaders;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RingClient;
import io.ringleader.config.RingRecord;
import io.ringleader.node.status.ReplicaReport;
import io.ringleader.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * How much is left to do until the replicas of a cluster are on the nodes that its ring names.
 *
 * @param partitions number of partitions
 * @param unsettled the partitions whose voters are not exactly on the nodes that the ring names
 * @param learners number of replicas that still copy their data and do not vote yet
 * @param leftBytes total size of the replicas that are missing. Some of their data may be copied already
 * @param silent the nodes of the ring that do not answer
 */
public record Moves(int partitions, List<Integer> unsettled, int learners, long leftBytes, List<Integer> silent) {
    private static final long POLL_MILLIS = 500;
    private static final int BAR_CELLS = 30;

    public static Moves of(Ring ring, List<NodeReport> reports) {
        List<Integer> unsettled = new ArrayList<>();
        int learners = 0;
        long leftBytes = 0;
        Leaders leaders = new Leaders(reports);
        List<Integer> silent = ring.nodes().stream()
                .filter(id -> reports.stream().noneMatch(node -> node.id() == id && node.isUp()))
                .toList();
        for (int partition = 0; partition < ring.partitions(); partition++) {
            Set<Integer> voters = new HashSet<>();
            Set<Integer> others = new HashSet<>();
            Set<Integer> known = new HashSet<>();
            long bytes = 0;
            for (NodeReport node : reports) {
                ReplicaReport replica = node.replicas().get(partition);
                if (replica != null) {
                    (replica.isVoter() ? voters : others).add(node.id());
                    bytes = Math.max(bytes, replica.bytes());
                }
            }
            Optional<NodeReport> leader = leaders.of(partition).report();
            if (leader.isPresent()) {
                known.add(leader.get().id());
                known.addAll(leader.get().followers(partition));
            }
            learners += others.size();
            Set<Integer> wanted = Set.copyOf(ring.replicas(partition));
            // Also compare the ring with the nodes that the leader knows. Suppose node 4 has left the ring and is down,
            // but is still a voter. Only the report of the leader shows this, because node 4 reports nothing.
            if (!others.isEmpty() || !voters.equals(wanted) || !known.equals(wanted)) {
                unsettled.add(partition);
                long missing =
                        wanted.stream().filter(node -> !voters.contains(node)).count();
                leftBytes += missing * bytes;
            }
        }
        return new Moves(ring.partitions(), unsettled, learners, leftBytes, silent);
    }

    /** Waits until every replica is on a node that the ring names, and shows the progress. */
    public static void await(RingClient client, RingRecord before, RingRecord ring, Consumer<String> show)
            throws InterruptedException {
        String last = "";
        while (true) {
            Moves moves = of(ring.ring(), client.reports(before, ring));
            String line = moves.progress();
            if (!line.equals(last)) {
                show.accept(line);
                last = line;
            }
            if (moves.isOver()) {
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Returns the size of each partition. If its replicas report different sizes, the largest size counts. */
    public static long[] partitionBytes(int partitions, List<NodeReport> reports) {
        long[] bytes = new long[partitions];
        for (NodeReport node : reports) {
            for (int partition = 0; partition < partitions; partition++) {
                bytes[partition] = Math.max(
                        bytes[partition],
                        node.replica(partition).map(ReplicaReport::bytes).orElse(0L));
            }
        }
        return bytes;
    }

    boolean isOver() {
        return unsettled.isEmpty();
    }

    private String progress() {
        int settled = partitions - unsettled.size();
        int full = BAR_CELLS * settled / partitions;
        return "[" + "#".repeat(full) + ".".repeat(BAR_CELLS - full) + "] " + settled + " of " + partitions
                + " partitions in place" + (isOver() ? "" : ", at most " + RingChange.size(leftBytes) + " to copy")
                + (silent.isEmpty() ? "" : "; no answer from nodes " + silent);
    }
}
