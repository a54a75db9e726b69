package io.ringleader.cli.backup;

import io.ringleader.backup.BackupWriter;
import io.ringleader.backup.StoppedNode;
import io.ringleader.cli.common.Progress;
import io.ringleader.store.LastVotes;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes a backup from the data directories of stopped nodes, for example when too few nodes are left to start the
 * cluster.
 */
final class StoppedCluster {
    private final List<Path> directories;
    /** See {@link #missing}. */
    private final List<Integer> missing = new ArrayList<>();

    StoppedCluster(List<Path> directories) {
        this.directories = directories;
    }

    /** Returns the partitions that the backup lacks, because no directory has an undamaged replica of them. */
    List<Integer> missing() {
        return missing;
    }

    /**
     * Copies each partition from the node with the most up-to-date log. Partitions with unfinished transactions come
     * last, because the other partitions show whether these transactions were committed. Returns the number of items.
     */
    long backUp(OutputStream out, PrintWriter terminal) throws IOException {
        List<StoppedNode> nodes = new ArrayList<>();
        try {
            for (Path directory : directories) {
                StoppedNode node = new StoppedNode(directory);
                nodes.add(node);
                node.damage().forEach(damage -> terminal.println(damage + " The backup does not use this copy."));
                node.lostEnd().ifPresent(damage -> terminal.println(damage + " The backup uses the rest of the log."));
            }
            requireOneCluster(nodes);
            int partitions = nodes.get(0).partitions();
            BackupWriter backup = new BackupWriter(out);
            backup.begin(nodes.get(0).cluster(), System.currentTimeMillis());
            Progress progress = new Progress(terminal, "backup");
            LastVotes votes = new LastVotes();
            Map<Integer, StoppedNode> undecided = new LinkedHashMap<>();
            List<Integer> withoutMajority = new ArrayList<>();
            for (int partition = 0; partition < partitions; partition++) {
                int number = partition;
                StoppedNode newest = nodes.stream()
                        .max(Comparator.comparing(node -> node.end(number)))
                        .orElseThrow();
                if (newest.end(partition).index() == 0) {
                    missing.add(partition);
                    continue;
                }
                // Ask all nodes whose log ends with the same entry, not only one of them. A new replica may be caught
                // up, but not know the voters yet.
                if (nodes.stream()
                        .noneMatch(node ->
                                node.end(number).equals(newest.end(number)) && node.isMajority(number, nodes))) {
                    withoutMajority.add(partition);
                }
                PartitionStore store = newest.load(partition);
                if (votes.add(store)) {
                    undecided.put(partition, newest);
                } else {
                    write(newest, store, backup);
                    progress.show(partition + 1, partitions + 1, backup.items());
                }
            }
            if (missing.size() == partitions) {
                throw new IOException("these directories have no undamaged partition; give those of more nodes");
            }
            for (Map.Entry<Integer, StoppedNode> each : undecided.entrySet()) {
                PartitionStore store = each.getValue().load(each.getKey());
                votes.decide(store);
                write(each.getValue(), store, backup);
            }
            progress.show(partitions + 1, partitions + 1, backup.items());
            backup.end();
            warn(terminal, "all items are missing", missing, "undamaged replica of them");
            warn(terminal, "the last writes may be missing", withoutMajority, "majority of undamaged voters");
            return backup.items();
        } finally {
            for (StoppedNode node : nodes) {
                node.close();
            }
        }
    }

    /**
     * Compares each directory with each other one. It is not enough to compare all directories with the first one. If
     * the first one is from a new node that does not know its cluster yet, every other directory matches it.
     */
    private void requireOneCluster(List<StoppedNode> nodes) throws IOException {
        for (int i = 0; i < nodes.size(); i++) {
            for (int j = 0; j < i; j++) {
                if (!nodes.get(i).isLike(nodes.get(j))) {
                    throw new IOException(directories.get(j) + " and " + directories.get(i)
                            + " belong to different clusters, even if both clusters have the same name."
                            + " Make a backup of each cluster");
                }
            }
        }
    }

    private static void warn(PrintWriter terminal, String what, List<Integer> partitions, String lack) {
        if (!partitions.isEmpty()) {
            terminal.println("WARNING: " + what + " in partitions " + partitions
                    + ", because these directories have no " + lack
                    + ". If you have the directories of more nodes, make the backup again with all of them.");
        }
    }

    private static void write(StoppedNode node, PartitionStore store, BackupWriter backup) throws IOException {
        backup.beginPartition(store.partition(), store.appliedIndex(), store.lastCas());
        node.readItems(store, System.currentTimeMillis(), backup::items);
        backup.endPartition();
    }
}
