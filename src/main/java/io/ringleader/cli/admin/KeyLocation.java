package io.ringleader.cli.admin;

import io.ringleader.cli.client.Leaders;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RepartitionState;
import io.ringleader.cli.common.KeyText;
import io.ringleader.cli.common.TextTable;
import io.ringleader.config.RingRecord;
import io.ringleader.ring.Ring;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What {@code ringleader where} prints, as text or as JSON.
 *
 * @param partitionKey the part of the key that has chosen the partition; empty if the whole key has
 * @param partitions how many partitions the cluster has
 * @param leader id of the leader; 0 if there is none
 * @param term the leader's term. Without a leader, the highest term that a replica has reported
 * @param notes a sentence for each other fact that the user should know
 */
record KeyLocation(
        String key,
        Optional<String> partitionKey,
        int partition,
        int partitions,
        int leader,
        long term,
        List<PartitionReplicas.Holder> replicas,
        List<String> notes) {

    /** Uses the ring of the nodes and never the ring of a file, because the file may be older than a repartition. */
    static KeyLocation of(byte[] key, List<NodeReport> reports) {
        RingRecord ring = Members.requireRing(reports);
        int partition = ring.ring().partitionOf(key, 0, key.length);
        PartitionReplicas replicas = new PartitionReplicas(ring, partition, reports);
        Optional<String> inBraces = Optional.of(Ring.partitionKey(key))
                .filter(bytes -> bytes.length > 0)
                .map(KeyText::of);
        List<String> notes = new ArrayList<>();
        if (inBraces.isPresent() && !ring.hasPartitionKeys()) {
            notes.add("The whole key chooses the partition, because the cluster has no partition keys.");
        }
        if (RepartitionState.anyClosure(reports).isPresent()) {
            notes.add("A repartition is unfinished, so clients may get errors. See \"ringleader status\".");
        }
        replicas.silentStrangers()
                .forEach(node -> notes.add(
                        node.address() + " does not answer: " + node.problem().orElseThrow()));
        Leaders.Leader leader = replicas.leader();
        return new KeyLocation(
                KeyText.of(key),
                inBraces.filter(_ -> ring.hasPartitionKeys()),
                partition,
                ring.partitions(),
                leader.node(),
                leader.term(),
                replicas.holders(),
                notes);
    }

    boolean hasLeader() {
        return leader > 0;
    }

    /** Returns whether some replica was asked. With {@code --node}, the user may have named only other nodes. */
    boolean isAnyAsked() {
        return replicas.stream().anyMatch(replica -> !replica.role().equals(PartitionReplicas.NOT_ASKED));
    }

    private String leaderLine() {
        if (hasLeader()) {
            return "Node " + leader + " leads this partition in term " + term + ".";
        }
        return isAnyAsked()
                ? "This partition has NO LEADER that answers. Ask again, or see \"ringleader status\"."
                : "The leader is unknown, because no --node names a replica. Add one of the addresses below, or use --config.";
    }

    void print(PrintWriter out) {
        out.println("Key " + key + " is in partition " + partition + " of " + partitions
                + partitionKey.map(text -> ", by its partition key " + text).orElse("") + ".");
        out.println(leaderLine());
        notes.forEach(out::println);
        out.println();
        TextTable table = new TextTable(Set.of(1, 2, 3), "node", "client", "zone", "role");
        for (PartitionReplicas.Holder replica : replicas) {
            table.row(
                    Integer.toString(replica.node()),
                    replica.client().orElse("-"),
                    replica.zone().orElse("-"),
                    replica.role()
                            + (replica.leaving() ? ", leaving" : "")
                            + replica.problem().map(problem -> ": " + problem).orElse(""));
        }
        table.print(out);
    }
}
