package io.ringleader.cli.backup;

import io.ringleader.backup.BackupWriter;
import io.ringleader.backup.StoppedNode;
import io.ringleader.backup.TrashedReplica;
import io.ringleader.backup.old.FirstFormats;
import io.ringleader.backup.old.FirstFormatsNode;
import io.ringleader.cli.common.ProgressBar;
import io.ringleader.loop.Reason;
import io.ringleader.storage.DataDirectory;
import io.ringleader.storage.trash.TrashFile;
import io.ringleader.store.LastVotes;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Makes a backup from the data directories of stopped nodes, for example when too few nodes are left to start the
 * cluster. The directories may also be the trashes of nodes, which may be running.
 */
public final class StoppedCluster {
    /** Opens a data directory. */
    public interface Opener {
        StoppedNode open(Path directory) throws IOException;
    }

    /** Chooses the state of a partition; empty if the directories lack it. */
    private interface Chooser {
        Optional<Moment> choose(int partition) throws IOException;
    }

    private final List<Path> directories;
    private final int beforeFlush;
    private final Opener opener;
    /** See {@link #missing}. */
    private final List<Integer> missing = new ArrayList<>();
    /** The directories in which the nodes keep their files from before repartitions. */
    private final List<Path> beforeRepartitions = new ArrayList<>();

    StoppedCluster(List<Path> directories) {
        this(directories, 0);
    }

    /** @param beforeFlush 0 for the last state, 1 for the state before the last {@code flush_all}, and so on */
    StoppedCluster(List<Path> directories, int beforeFlush) {
        this(directories, beforeFlush, directory -> openNode(directory, false));
    }

    /**
     * @param upToDamage whether a damaged log is read up to its first damage, instead of being refused
     * @throws IOException if the node runs, or its data cannot be read or trusted; the message says why
     */
    static StoppedNode openNode(Path path, boolean upToDamage) throws IOException {
        DataDirectory directory = DataDirectory.hold(path);
        try {
            return FirstFormats.areIn(directory.disk())
                    ? new FirstFormatsNode(directory)
                    : new StoppedNode(directory.path(), directory.disk(), directory.cluster(), directory, upToDamage);
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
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
        List<List<TrashedReplica>> trashes = trashes(terminal);
        if (!trashes.isEmpty()) {
            TrashFile.Owner owner = ownerOf(trashes);
            Chooser chooser = partition -> chooseInTrash(trashes, partition, terminal);
            return backUp(owner.cluster(), owner.partitions(), chooser, new BackupWriter(out), terminal);
        }
        List<StoppedNode> nodes = new ArrayList<>();
        try {
            for (Path directory : directories) {
                StoppedNode node = opener.open(directory);
                nodes.add(node);
                node.oldDirectories().forEach(name -> beforeRepartitions.add(directory.resolve(name)));
                node.damage().forEach(damage -> terminal.println(damage + " The backup does not use this copy."));
                node.lostEnd()
                        .ifPresent(damage -> terminal.println(damage + " The backup uses the log up to the damage."));
            }
            requireOneCluster(nodes);
            nodes.forEach(node -> warnOfOtherHistory(node, nodes, terminal));
            Chooser chooser = partition -> choose(nodes, partition, terminal);
            return backUp(nodes.get(0).cluster(), nodes.get(0).partitions(), chooser, new BackupWriter(out), terminal);
        } finally {
            for (StoppedNode node : nodes) {
                node.close();
            }
        }
    }

    private long backUp(String cluster, int partitions, Chooser chooser, BackupWriter backup, PrintWriter terminal)
            throws IOException {
        backup.begin(cluster, System.currentTimeMillis());
        ProgressBar progress = new ProgressBar("backup");
        LastVotes votes = new LastVotes();
        List<Moment> undecided = new ArrayList<>();
        List<Integer> withoutMajority = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            Optional<Moment> moment = chooser.choose(partition);
            if (moment.isEmpty()) {
                missing.add(partition);
                continue;
            }
            if (!moment.get().isSure()) {
                withoutMajority.add(partition);
            }
            PartitionStore store = moment.get().loader().load();
            if (votes.add(store)) {
                undecided.add(moment.get());
            } else {
                moment.get().write(store, backup);
                progress.show(partition + 1, partitions + 1, backup.items());
            }
        }
        String lack = beforeFlush == 0 ? "undamaged replica" : "log with that flush_all";
        if (missing.size() == partitions) {
            throw new IOException("these directories have no " + lack + " of any partition; " + whereElse());
        }
        for (Moment moment : undecided) {
            PartitionStore store = moment.loader().load();
            votes.decide(store);
            moment.write(store, backup);
        }
        progress.show(partitions + 1, partitions + 1, backup.items());
        backup.end();
        warn(terminal, "all items are missing", missing, lack + " of them");
        String risk = beforeFlush == 0
                ? "the last writes may be missing"
                : "if these nodes were down during a flush_all, or have lost it from their trash, there may have"
                        + " been a later flush_all";
        warn(terminal, risk, withoutMajority, "majority of undamaged voters");
        return backup.items();
    }

    private String whereElse() {
        return beforeFlush == 0 || beforeRepartitions.isEmpty()
                ? "give those of more nodes"
                : "if the flush_all came before a repartition, give the old directories of that repartition: "
                        + beforeRepartitions + ". Otherwise give the directories of more nodes";
    }

    /** Returns the node with the most up-to-date log, but avoids a replica that may have a history of its own. */
    private static StoppedNode newest(List<StoppedNode> nodes, int partition) {
        return nodes.stream()
                .max(Comparator.comparing((StoppedNode node) ->
                                node.end(partition).index() > 0 && !node.mayHaveForked(partition, nodes))
                        .thenComparing(node -> node.end(partition)))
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
    private Optional<Moment> choose(List<StoppedNode> nodes, int partition, PrintWriter terminal) throws IOException {
        StoppedNode newest = newest(nodes, partition);
        boolean exists = newest.end(partition).index() > 0;
        boolean hasMajority = exists && hasMajority(nodes, partition);
        if (beforeFlush == 0) {
            return Optional.of(new Moment(() -> newest.load(partition, Long.MAX_VALUE), newest, 0, hasMajority))
                    .filter(_ -> exists);
        }
        FlushSearch search = new FlushSearch(partition, beforeFlush, terminal);
        for (StoppedNode node : nodes) {
            search.search(node, node.end(partition).index() > 0 && newest.contains(partition, node.end(partition)));
        }
        return search.found(exists ? newest.lastMillis(partition) : 0, hasMajority);
    }

    // ---- trashes

    /** Returns the replicas in each directory if the directories are trashes; otherwise an empty list. */
    private List<List<TrashedReplica>> trashes(PrintWriter terminal) throws IOException {
        List<List<TrashedReplica>> trashes = new ArrayList<>();
        for (Path directory : directories) {
            List<TrashedReplica> replicas = TrashedReplica.allIn(directory);
            if (!replicas.isEmpty()) {
                trashes.add(replicas);
            } else if (directory.endsWith(DataDirectory.TRASH)) {
                terminal.println("WARNING: " + directory + " is empty or does not exist.");
                trashes.add(replicas);
            }
        }
        if (!trashes.isEmpty() && trashes.size() < directories.size()) {
            throw new IOException("give either data directories or their trashes, and make a backup of each kind");
        }
        return trashes;
    }

    private TrashFile.Owner ownerOf(List<List<TrashedReplica>> trashes) throws IOException {
        Set<TrashFile.Owner> owners = new HashSet<>();
        for (List<TrashedReplica> trash : trashes) {
            if (!trash.isEmpty()) {
                owners.add(trash.get(0).owner());
            }
        }
        if (owners.size() != 1) {
            throw new IOException(
                    owners.isEmpty()
                            ? "there is nothing in " + directories
                            : directories + " belong to different clusters. Make a backup of each cluster");
        }
        return owners.iterator().next();
    }

    /** Takes the last removed or replaced replica of each trash, and chooses the most up-to-date usable replica. */
    private Optional<Moment> chooseInTrash(List<List<TrashedReplica>> trashes, int partition, PrintWriter terminal) {
        if (beforeFlush > 0) {
            FlushSearch search = new FlushSearch(partition, beforeFlush, terminal);
            trashes.forEach(search::search);
            return search.found(0, false);
        }
        List<TrashedReplica> candidates = trashes.stream()
                .flatMap(trash -> trash.stream()
                        .filter(replica -> replica.file().partition() == partition && replica.wasGivenUp())
                        .limit(1))
                .sorted(Comparator.comparing(TrashedReplica::end).reversed())
                .toList();
        for (TrashedReplica replica : candidates) {
            try {
                replica.requireParent();
                terminal.println("Partition " + partition + " is read from " + replica);
                return Optional.of(Moment.of(replica));
            } catch (IOException e) {
                terminal.println(replica + " cannot be read, so the backup does not use it: " + Reason.of(e));
            }
        }
        return Optional.empty();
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

    /** Warns if the node was reverted, or has entries that the most up-to-date logs have replaced. */
    private void warnOfOtherHistory(StoppedNode node, List<StoppedNode> nodes, PrintWriter terminal) {
        Path directory = directories.get(nodes.indexOf(node));
        if (IntStream.range(0, node.partitions()).anyMatch(partition -> node.isReverted(partition, nodes))) {
            terminal.println("WARNING: " + directory + " was reverted, so it does not count for a majority.");
        }
        List<Integer> replaced = IntStream.range(0, node.partitions())
                .filter(partition -> node.end(partition).index() > 0)
                .filter(partition ->
                        node.end(partition).compareTo(newest(nodes, partition).end(partition)) > 0
                                || newest(nodes, partition).lacks(partition, node.end(partition)))
                .boxed()
                .toList();
        if (!replaced.isEmpty()) {
            terminal.println("WARNING: " + directory + " has entries of partitions " + replaced
                    + " that a later leader has replaced, so the backup lacks them. Usually no client has got an"
                    + " answer for them. But if a machine was reverted to a snapshot, they may be acknowledged"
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
}
