package io.ringleader.lab.faults.namespaces;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state of all partitions at about one moment, as the nodes report it ({@code stats raft}).
 *
 * @param leaders the leader of each partition, as the leaders report it. Partitions without a leader are missing
 * @param terms the highest term of each partition
 * @param heard for each node that answered, the leader that it knows for each partition, or 0
 */
public record Standings(
        Map<Integer, Integer> leaders, Map<Integer, Long> terms, Map<Integer, Map<Integer, Integer>> heard) {

    static Standings of(Iterable<NamespaceNode> nodes, int partitions) throws IOException {
        Map<Integer, Integer> leaders = new TreeMap<>();
        Map<Integer, Long> terms = new TreeMap<>();
        Map<Integer, Long> leaderTerms = new TreeMap<>();
        Map<Integer, Map<Integer, Integer>> heard = new TreeMap<>();
        for (NamespaceNode node : nodes) {
            Map<String, String> raft = node.stats("raft");
            Map<Integer, Integer> heardHere = new TreeMap<>();
            heard.put(node.id(), heardHere);
            for (int partition = 0; partition < partitions; partition++) {
                String role = raft.get(partition + ":role");
                if (role == null) {
                    continue;
                }
                long term = Long.parseLong(raft.get(partition + ":term"));
                terms.merge(partition, term, Math::max);
                heardHere.put(partition, Integer.parseInt(raft.get(partition + ":leader")));
                // a deposed leader that does not know the new leader yet also says that it leads
                if (role.equals("leader") && term > leaderTerms.getOrDefault(partition, -1L)) {
                    leaders.put(partition, node.id());
                    leaderTerms.put(partition, term);
                }
            }
        }
        return new Standings(leaders, terms, heard);
    }

    /** The number of partitions that a node leads. */
    public long ledBy(int node) {
        return leaders.values().stream().filter(leader -> leader == node).count();
    }

    /** The node that leads most partitions. */
    public int busiest() {
        Map<Integer, Long> counts =
                leaders.values().stream().collect(Collectors.groupingBy(id -> id, Collectors.counting()));
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow(() -> new IllegalStateException("No partition has a leader."))
                .getKey();
    }
}
