package io.ringleader.cli.client;

import io.ringleader.config.RingRecord;
import io.ringleader.node.status.ReplicaReport;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides for all commands which node leads a partition, from the reports of one cluster.
 *
 * <p>The leader of the highest term counts, because a deposed leader may not know its successor yet (§5.1). A node that was
 * asked must say itself that it leads, because followers still name their leader for a while after it has died.
 */
public final class Leaders {
    /**
     * @param node id of the leader; 0 if there is none
     * @param term the leader's term. Without a leader, the highest term that a replica has reported
     * @param report empty if there is no leader, or if the command has not asked it
     * @param isCaughtUp whether the leader or one of its followers has applied all committed entries
     */
    public record Leader(int node, long term, Optional<NodeReport> report, boolean isCaughtUp) {
        public boolean exists() {
            return node > 0;
        }
    }

    private final Set<Integer> asked;
    /** Lacks the nodes whose terms belong to another history: replaced processes, and nodes from before a repartition. */
    private final List<NodeReport> current;

    public Leaders(List<NodeReport> reports) {
        Optional<RingRecord> ring = NodeReport.ringOf(reports);
        asked = reports.stream()
                .map(node -> ring.map(node::idIn).orElse(node.id()))
                .collect(Collectors.toSet());
        List<NodeReport> behind = RepartitionState.nodesBehind(reports);
        current = reports.stream()
                .filter(node -> !node.general().isReplaced() && !behind.contains(node))
                .toList();
    }

    public Leader of(int partition) {
        // A reverted replica that was the only voter may have elected itself in any term.
        List<Replica> replicas = current.stream()
                .filter(node -> node.hasReplica(partition, replica -> !replica.isReverted()))
                .map(node -> new Replica(node, node.replicas().get(partition)))
                .toList();
        long term = replicas.stream().mapToLong(Replica::term).max().orElse(0);
        return replicas.stream()
                .filter(replica -> replica.term() == term)
                .filter(replica -> replica.leads() || (replica.leader() > 0 && !asked.contains(replica.leader())))
                .max(Comparator.comparing(Replica::leads))
                .or(() -> replicas.stream()
                        .filter(replica -> replica.leads() && hasQuorum(replica, replicas))
                        .findFirst())
                .map(witness -> new Leader(
                        witness.leader(),
                        witness.term(),
                        Optional.of(witness.node()).filter(node -> witness.leads()),
                        replicas.stream()
                                .anyMatch(replica -> replica.agreesWith(witness) && replica.report.isCaughtUp())))
                .orElse(new Leader(0, term, Optional.empty(), false));
    }

    /** Returns those of the first {@code partitions} partitions that have no leader. */
    public List<Integer> leaderless(int partitions) {
        return IntStream.range(0, partitions)
                .filter(partition -> !of(partition).exists())
                .boxed()
                .toList();
    }

    /** Suppose node 3 raises its term, and is cut off before it asks for votes. Then nodes 1 and 2 go on in their term. */
    private static boolean hasQuorum(Replica leader, List<Replica> replicas) {
        long votes = replicas.stream()
                .filter(replica -> replica.report.isVoter() && replica.agreesWith(leader))
                .count();
        return 2 * votes > Math.max(replicas.size(), leader.report.followers().size() + 1);
    }

    private record Replica(NodeReport node, ReplicaReport report) {
        long term() {
            return report.term();
        }

        boolean leads() {
            return report.leads();
        }

        int leader() {
            return leads() ? node.id() : report.leader();
        }

        boolean agreesWith(Replica other) {
            return term() == other.term() && leader() == other.leader();
        }
    }
}
