package io.ringleader.cli.backup;

import io.ringleader.backup.BackupWriter;
import io.ringleader.backup.StoppedNode;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.loop.Reason;
import io.ringleader.store.LastVotes;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.StoreSnapshot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Makes a backup from the memory of running nodes whose files are gone. Such nodes cannot commit the hold of a usual
 * backup, nor the end of an acknowledged transaction. So this class copies the whole state of each partition from the
 * replica that has applied the most entries, and ends the transactions with {@link LastVotes}.
 *
 * <p>Nothing holds writes back meanwhile. So only reports from after the copy show whether the backup is complete: if
 * no partition has acknowledged more than its copy has, all copies are states of the same moment.
 */
final class MemoryBackup {
    /** @param aheadMillis how far the time of the partition is ahead of the Unix time */
    private record State(PartitionStore store, long aheadMillis) {}

    private final Members.Found cluster;
    private final ReplicaReports before;
    private final Optional<String> login;
    private final PrintWriter terminal;
    /** The applied index of each copied partition; the lower index if the partition was read twice. */
    private final SortedMap<Integer, Long> copied = new TreeMap<>();

    private boolean hasWarned;

    MemoryBackup(Members.Found cluster, ReplicaReports before, Optional<String> login, PrintWriter terminal) {
        this.cluster = cluster;
        this.before = before;
        this.login = login;
        this.terminal = terminal;
    }

    /** Writes the backup. Only one partition at a time is in memory. */
    void write(BackupWriter backup, long wallMillis) throws IOException {
        terminal.println(
                "Files of the nodes are gone, so the backup reads the memory of the nodes. It includes cached items.");
        backup.begin(cluster.name(), wallMillis);
        LastVotes votes = new LastVotes();
        List<Integer> undecided = new ArrayList<>();
        for (int partition = 0; partition < cluster.ring().partitions(); partition++) {
            Optional<State> state = load(partition);
            if (state.isPresent() && votes.add(state.get().store)) {
                undecided.add(partition);
            } else if (state.isPresent()) {
                write(state.get(), backup);
            }
        }
        for (int partition : undecided) {
            State state = load(partition)
                    .orElseThrow(() -> new IOException("partition " + partition + " cannot be read again"));
            votes.add(state.store); // a writable partition may have new transactions
            votes.decide(state.store);
            write(state, backup);
        }
        if (copied.isEmpty()) {
            throw new IOException("no node has sent a partition");
        }
        backup.end();
    }

    /**
     * Returns whether a new backup would be better, because the cluster writes again. Returns false if a node was lost
     * during the copy, because this backup may have the last copy of its items.
     */
    boolean isOutdated(ReplicaReports after) {
        boolean hasHealed = after.areAllWritable() && !(before.areAllWritable() && after.areFilesGone());
        // A node reports a working disk up to a second after its first write.
        boolean hasResumed = copied.keySet().stream()
                .anyMatch(each -> !before.isWritable(each) && after.appliedIndex(each) > copied.get(each));
        return after.hasAllProcessesOf(before) && (hasHealed || hasResumed);
    }

    /** Warns of all that the backup may lack, and returns whether it is complete. */
    boolean judge(ReplicaReports after) {
        List<Integer> missing = after.partitions()
                .filter(each -> !copied.containsKey(each))
                .boxed()
                .toList();
        List<Integer> behind = copied.keySet().stream()
                .filter(each -> copied.get(each) < after.acknowledgedIndex(each))
                .toList();
        if (!missing.isEmpty()) {
            warn("all items are missing in partitions " + missing + ", because no node has sent them.");
        }
        if (!after.doAllAnswer() || !after.hasAllProcessesOf(before)) {
            warn("the last writes may be missing, because not all nodes answer, or a node has restarted.");
        }
        if (after.partitions().anyMatch(after::isWritable)) {
            warn("some partitions may still accept writes. Unless the clients are stopped, the backup"
                    + " may have only a part of a transaction.");
        }
        if (!behind.isEmpty()) {
            warn("writes or parts of transactions may be missing in partitions " + behind
                    + ", because their logs have entries that the nodes had not applied at the time of the copy.");
        }
        return !hasWarned;
    }

    private void warn(String warning) {
        terminal.println("WARNING: " + warning);
        hasWarned = true;
    }

    private static void write(State state, BackupWriter backup) throws IOException {
        backup.beginPartition(state.store.partition(), state.store.appliedIndex(), state.store.lastCas());
        StoppedNode.readItems(state.store, backup::items, state.aheadMillis);
        backup.endPartition();
    }

    private Optional<State> load(int partition) {
        for (NodeReport replica : before.sources(partition)) {
            NodeTarget node = cluster.nodes().get(before.nodes().indexOf(replica));
            // Free the previous partition, so that the heap grows only to the size of the largest partition. Otherwise
            // the kernel might kill a node in the same container, and with it the last copy of the items.
            node.outside().shrinkHeap();
            try (NodeConnection connection = new NodeConnection(node, login, NodeConnection.LONG_TIMEOUT_MILLIS)) {
                long aheadMillis = numberAfter("STATE ", connection.ask("backup " + partition + " state"));
                PartitionStore store =
                        StoreSnapshot.restore(partition, cluster.ring().partitions(), new Pieces(connection)::read);
                copied.merge(partition, store.appliedIndex(), Math::min);
                return Optional.of(new State(store, aheadMillis));
            } catch (IOException e) {
                warn("the last writes may be missing in partition " + partition + ", because it cannot be read from "
                        + node.name() + ": " + Reason.of(e) + ".");
            }
        }
        return Optional.empty();
    }

    private static long numberAfter(String word, String line) throws IOException {
        if (!line.matches(word + "-?\\d{1,18}")) {
            throw new IOException("it answers " + line);
        }
        return Long.parseLong(line.substring(word.length()));
    }

    /** Joins the pieces in which a node sends a state. */
    private static final class Pieces {
        private final NodeConnection connection;
        private ByteArrayInputStream piece = new ByteArrayInputStream(new byte[0]);
        private boolean hasEnded;

        Pieces(NodeConnection connection) {
            this.connection = connection;
        }

        int read(byte[] target, int offset, int length) throws IOException {
            while (piece.available() == 0 && !hasEnded) {
                String line = connection.line();
                hasEnded = line.equals("END");
                if (!hasEnded) {
                    piece = new ByteArrayInputStream(connection.bytes((int) numberAfter("BYTES ", line)));
                }
            }
            return piece.read(target, offset, length);
        }
    }
}
