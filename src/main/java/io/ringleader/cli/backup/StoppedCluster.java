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
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Makes a backup from the data directories of stopped nodes, for example when too few nodes are left to start the
 * cluster.
 */
public final class StoppedCluster {
    /** Opens a data directory. */
    public interface Opener {
        StoppedNode open(Path directory) throws IOException;
    }

    /**
     * The state of a partition that goes into the backup.
     *
     * @param index the last entry of the node's log that is applied
     * @param nowMillis the time of the partition at the end of its newest log; 0 if this is the time at {@code index}
     */
    private record Moment(StoppedNode node, int partition, long index, long nowMillis) {
        PartitionStore load() throws IOException {
            return node.load(partition, index);
        }
    }

    private final List<Path> directories;
    private final int beforeFlush;
    private final Opener opener;
    /** See {@link #missing}. */
    private final List<Integer> missing = new ArrayList<>();

    StoppedCluster(List<Path> directories) {
        this(directories, 0);
    }

    /** @param beforeFlush 0 for the last state, 1 for the state before the last {@code flush_all}, and so on */
    StoppedCluster(List<Path> directories, int beforeFlush) {
        this(directories, beforeFlush, StoppedNode::open);
    }

    public StoppedCluster(List<Path> directories, int beforeFlush, Opener opener) {
        this.opener = opener;
        this.directories = directories;
        this.beforeFlush = beforeFlush;
    }

    /** Returns the partitions that the backup lacks, because no undamaged replica has the wanted state. */
    List<Integer> missing() {
        return missing;
    }

    /**
     * Copies each partition from the node with the most up-to-date log. Partitions with unfinished transactions come
     * last, because the other partitions show whether these transactions were committed. Returns the number of items.
     */
    public long backUp(OutputStream out, PrintWriter terminal) throws IOException {
        List<StoppedNode> nodes = new ArrayList<>();
        try {
            for (Path directory : directories) {
                StoppedNode node = opener.open(directory);
                nodes.add(node);
                node.damage().forEach(damage -> terminal.println(damage + " The backup does not use this copy."));
                node.lostEnd().ifPresent(damage -> terminal.println(damage + " The backup uses the rest of the log."));
            }
            requireOneCluster(nodes);
            nodes.forEach(node -> warnOfOtherHistory(node, nodes, terminal));
            return backUp(nodes, new BackupWriter(out), terminal);
        } finally {
            for (StoppedNode node : nodes) {
                node.close();
            }
        }
    }

    private long backUp(List<StoppedNode> nodes, BackupWriter backup, PrintWriter terminal) throws IOException {
        int partitions = nodes.get(0).partitions();
        backup.begin(nodes.get(0).cluster(), System.currentTimeMillis());
        Progress progress = new Progress("backup");
        LastVotes votes = new LastVotes();
        List<Moment> undecided = new ArrayList<>();
        List<Integer> withoutMajority = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            Optional<Moment> moment = choose(nodes, partition);
            if (moment.isEmpty()) {
                missing.add(partition);
                continue;
            }
            if (!hasMajority(nodes, partition)) {
                withoutMajority.add(partition);
            }
            PartitionStore store = moment.get().load();
            if (votes.add(store)) {
                undecided.add(moment.get());
            } else {
                write(moment.get(), store, backup);
                progress.show(partition + 1, partitions + 1, backup.items());
            }
        }
        String lack = beforeFlush == 0 ? "undamaged replica" : "log with that flush_all";
        if (missing.size() == partitions) {
            throw new IOException("these directories have no " + lack + " of any partition; give those of more nodes");
        }
        for (Moment moment : undecided) {
            PartitionStore store = moment.load();
            votes.decide(store);
            write(moment, store, backup);
        }
        progress.show(partitions + 1, partitions + 1, backup.items());
        backup.end();
        warn(terminal, "all items are missing", missing, lack + " of them");
        String risk = beforeFlush == 0 ? "the last writes may be missing" : "there may have been a later flush_all";
        warn(terminal, risk, withoutMajority, "majority of undamaged voters");
        return backup.items();
    }

    private static StoppedNode newest(List<StoppedNode> nodes, int partition) {
        return nodes.stream()
                .max(Comparator.comparing(node -> node.end(partition)))
                .orElseThrow();
    }

    /**
     * Asks all nodes whose log ends with the newest entry, not only one of them. A new replica may be caught up, but
     * not know the voters yet.
     */
    private static boolean hasMajority(List<StoppedNode> nodes, int partition) {
        StoppedNode.End end = newest(nodes, partition).end(partition);
        return nodes.stream().anyMatch(node -> node.end(partition).equals(end) && node.isMajority(partition, nodes));
    }

    /** Returns the wanted state of the partition; empty if no node has it. */
    private Optional<Moment> choose(List<StoppedNode> nodes, int partition) throws IOException {
        StoppedNode newest = newest(nodes, partition);
        if (newest.end(partition).index() == 0) {
            return Optional.empty();
        } else if (beforeFlush == 0) {
            return Optional.of(new Moment(newest, partition, Long.MAX_VALUE, 0));
        }
        // Each node takes snapshots at other times, so any log may be the only one that still has the flush. But a log
        // counts only if it ends within the newest log. Suppose a node has been down since yesterday: its last flush
        // may not be the last flush of the cluster.
        NavigableMap<Long, StoppedNode> flushes = new TreeMap<>();
        for (StoppedNode node : nodes) {
            if (node.end(partition).index() > 0 && newest.contains(partition, node.end(partition))) {
                node.flushes(partition).forEach(index -> flushes.put(index, node));
            }
        }
        long nowMillis = newest.lastMillis(partition);
        return flushes.descendingMap().entrySet().stream()
                .skip(beforeFlush - 1)
                .findFirst()
                .map(flush -> new Moment(flush.getValue(), partition, flush.getKey() - 1, nowMillis));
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

    /** Warns if the node has gone back in time, or has entries that the most up-to-date logs have replaced. */
    private void warnOfOtherHistory(StoppedNode node, List<StoppedNode> nodes, PrintWriter terminal) {
        Path directory = directories.get(nodes.indexOf(node));
        if (IntStream.range(0, node.partitions()).anyMatch(partition -> node.isReverted(partition, nodes))) {
            terminal.println("WARNING: " + directory + " has gone back in time, so it does not count for a majority.");
        }
        List<Integer> replaced = IntStream.range(0, node.partitions())
                .filter(partition -> node.end(partition).index() > 0
                        && newest(nodes, partition).lacks(partition, node.end(partition)))
                .boxed()
                .toList();
        if (!replaced.isEmpty()) {
            terminal.println("WARNING: " + directory + " has entries of partitions " + replaced
                    + " that a later leader has replaced, so the backup lacks them. Usually no client has got an"
                    + " answer for them. But if a machine was put back to a snapshot, they may be acknowledged"
                    + " writes: then make a second backup from this directory alone.");
        }
    }

    private static void warn(PrintWriter terminal, String what, List<Integer> partitions, String lack) {
        if (!partitions.isEmpty()) {
            terminal.println("WARNING: " + what + " in partitions " + partitions
                    + ", because these directories have no " + lack
                    + ". If you have the directories of more nodes, make the backup again with all of them.");
        }
    }

    /** Each time to live is shortened by the time between the moment and the end of the log. */
    private static void write(Moment moment, PartitionStore store, BackupWriter backup) throws IOException {
        backup.beginPartition(store.partition(), store.appliedIndex(), store.lastCas());
        long sinceMillis = Math.max(0, moment.nowMillis() - store.stateTimeMillis());
        moment.node().readItems(store, System.currentTimeMillis() - sinceMillis, backup::items);
        backup.endPartition();
    }
}
