package io.ringleader.lab.sim;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Compares the contents of all replicas by the digests that the nodes report. */
record Replicas(SimCluster cluster) {
    private static final long DIGESTS_MILLIS = 10_000;

    /** Describes the replicas of all nodes that are up, one in each line. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int node : cluster.nodes().stream().filter(cluster::isUp).toList()) {
            cluster.rafts(node)
                    .forEach((partition, raft) -> text.append("\n  partition " + partition + " at node " + node + ": "
                            + raft.id() + " is " + raft.role() + " in term " + raft.term() + ", commit "
                            + raft.commitIndex() + " of " + raft.lastIndex() + ", " + raft.configuration()));
        }
        return text.toString();
    }

    String difference() {
        SortedMap<String, String> first = new TreeMap<>();
        for (int id : cluster.nodes()) {
            SortedMap<String, String> digests = digests(id);
            for (Map.Entry<String, String> digest : digests.entrySet()) {
                // Only digests of the same format can be compared.
                String name = digest.getKey() + " " + digests.get(digest.getKey() + "_format");
                String known = first.putIfAbsent(name, digest.getValue());
                if (known != null && !known.equals(digest.getValue())) {
                    return digest.getKey() + " is " + known + ", but on node " + id + " " + digest.getValue();
                }
            }
        }
        return "";
    }

    /** Returns the values that the node reports in {@code stats digests}, by name. */
    private SortedMap<String, String> digests(int id) {
        // The client waits for a long time: the snapshot loop computes the digests, and this loop may be waiting for a
        // slow disk.
        TextClient client =
                cluster.client(id, DIGESTS_MILLIS + cluster.options().slowWorkMillis());
        SortedMap<String, String> digests = new TreeMap<>();
        for (String line : client.ask("stats digests").split("\r\n")) {
            String[] words = line.split(" ");
            if (words[0].equals("STAT")) {
                digests.put(words[1], words[2]);
            }
        }
        client.close();
        return digests;
    }
}
