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
import io.ringleader.store.SnapshotDecoder;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.item.ItemRecord;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Makes a backup from the memory of running nodes whose files are gone. Such nodes cannot commit the hold of a usual
 * backup, nor the end of an acknowledged transaction. So this class copies the whole state of each partition from the
 * replica that has applied the most entries, and ends the transactions with {@link LastVotes}.
 *
 * <p>Nothing holds writes back meanwhile. So only reports from after the copy show whether the backup is complete: if
 * no partition has acknowledged more than its copy has, all copies are states of the same moment.
 */
final class MemoryBackup {
    private static final int PIECE_BYTES = 256 << 10;

    /** A node whose disk hangs may still send its memory, unless the thread that sends it waits for the disk. */
    private static final int HANGING_DISK_MILLIS = 4_000;

    private interface FileWork {
        void run() throws IOException;
    }

    private final Members.Found cluster;
    private final ReplicaReports before;
    private final Optional<String> login;
    private final PrintWriter terminal;
    private final SeekableByteChannel file;
    private final OutputStream out;
    private final BackupWriter backup;
    private final LastVotes votes = new LastVotes();
    /** The partitions that are read again when the votes of all partitions are known. */
    private final Set<Integer> undecided = new TreeSet<>();
    /** The applied index of each copied partition; the lower index if the partition was read twice. */
    private final SortedMap<Integer, Long> copied = new TreeMap<>();

    /** The nodes that have not answered their last request in time, because their disks hang. */
    private final Set<Integer> stuck = new TreeSet<>();

    private boolean hasWarned;

    MemoryBackup(
            Members.Found cluster,
            ReplicaReports before,
            Optional<String> login,
            SeekableByteChannel file,
            PrintWriter terminal) {
        this.cluster = cluster;
        this.before = before;
        this.login = login;
        this.terminal = terminal;
        this.file = file;
        out = new BufferedOutputStream(Channels.newOutputStream(file), 1 << 20);
        backup = new BackupWriter(out);
    }

    /** Writes the backup, and returns the number of its items. Only the items that transactions lock stay in memory. */
    long write(long wallMillis) throws IOException {
        terminal.println(
                "Files of the nodes are gone, so the backup reads the memory of the nodes. It includes cached items.");
        backup.begin(cluster.name(), wallMillis);
        for (int partition = 0; partition < cluster.ring().partitions(); partition++) {
            copy(partition);
        }
        for (int partition : List.copyOf(undecided)) {
            if (!copy(partition)) {
                throw new IOException("partition " + partition + " cannot be read again");
            }
        }
        if (copied.isEmpty()) {
            throw new IOException("no node has sent a partition");
        }
        backup.end();
        return backup.items();
    }

    /**
     * Returns whether a new backup would be better, because the cluster writes again. Returns false if a node was lost
     * during the copy, because this backup may have the last copy of its items.
     */
    boolean isOutdated(ReplicaReports after) {
        boolean hasHealed = after.areAllWritable() && !(before.areAllWritable() && after.areFilesGone());
        // A node reports a working disk up to a second after its first write. The copy may be of a replica that lags.
        boolean hasResumed = copied.keySet().stream()
                .anyMatch(each -> !before.isWritable(each)
                        && after.appliedIndex(each) > Math.max(copied.get(each), before.appliedIndex(each)));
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

    /**
     * Tries one replica after the other. Returns false if no replica has sent the partition. A stuck node is postponed while
     * another source remains, and then gets the full timeout, because it may have the last copy.
     */
    private boolean copy(int partition) throws IOException {
        out.flush();
        long begin = file.position();
        Deque<NodeReport> sources = new ArrayDeque<>(before.sources(partition));
        Set<Integer> postponed = new TreeSet<>();
        while (!sources.isEmpty()) {
            NodeReport replica = sources.remove();
            NodeTarget node = cluster.nodes().get(before.nodes().indexOf(replica));
            try (NodeConnection connection = new NodeConnection(node, login, NodeConnection.LONG_TIMEOUT_MILLIS)) {
                String request = "backup " + partition + (replica.writesByPage() ? " unordered" : " state");
                connection.send(request + "\r\n");
                if (!sources.isEmpty() && !postponed.contains(replica.id()) && isStuck(replica, connection)) {
                    stuck.add(replica.id());
                    postponed.add(replica.id());
                    sources.add(replica);
                    throw new IOException("its disk hangs");
                }
                long aheadMillis = numberAfter("STATE ", connection.line());
                stuck.remove(replica.id());
                copy(
                        new SnapshotDecoder(partition, cluster.ring().partitions(), new Pieces(connection)::read),
                        aheadMillis);
                return true;
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } catch (IOException e) {
                warn("the last writes may be missing in partition " + partition + ", because it cannot be read from "
                        + node.name() + ": " + Reason.of(e) + ".");
                out.flush();
                file.truncate(begin);
                backup.dropPartition();
            }
        }
        return false;
    }

    /** Without this check, each partition would cost a long timeout at each hanging disk. */
    private boolean isStuck(NodeReport node, NodeConnection connection) throws IOException {
        return node.doesDiskHang()
                && connection.isQuiet(stuck.contains(node.id()) ? HANGING_DISK_MILLIS / 20 : HANGING_DISK_MILLIS);
    }

    /** If the partition has prepared transactions, the first call only notes its votes. */
    private void copy(SnapshotDecoder snapshot, long aheadMillis) throws IOException {
        PartitionStore head = snapshot.withoutItems();
        if (!votes.add(head) || !undecided.add(head.partition())) {
            votes.decide(head); // a commit takes cas ids
            toFile(() -> backup.beginPartition(head.partition(), head.appliedIndex(), head.lastCas()));
            ByteWriter records = new ByteWriter();
            PartitionStore locked = snapshot.readUnlocked(item -> {
                ItemRecord.write(item, aheadMillis, records);
                if (records.length() >= PIECE_BYTES) {
                    toFile(() -> backup.items(records.toByteArray()));
                    records.clear();
                }
            });
            votes.decide(locked);
            toFile(() -> {
                backup.items(records.toByteArray());
                StoppedNode.readItems(locked, backup::items, aheadMillis);
                backup.endPartition();
            });
        }
        copied.merge(head.partition(), head.appliedIndex(), Math::min);
    }

    /** Keeps a failure of the file apart from a failure of a node. */
    private static void toFile(FileWork work) {
        try {
            work.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
