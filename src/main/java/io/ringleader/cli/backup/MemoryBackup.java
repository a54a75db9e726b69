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
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Makes a backup from the memory of running nodes whose files are gone. Such nodes cannot commit the hold of a usual
 * backup, nor the end of an acknowledged transaction. So this class copies the whole state of each partition from the
 * replica that has applied the most entries, and ends the transactions with {@link LastVotes}.
 */
record MemoryBackup(Members.Found cluster, List<NodeReport> reports, Optional<String> login, PrintWriter terminal) {
    /** @param aheadMillis how far the time of the partition is ahead of the Unix time */
    private record State(PartitionStore store, long aheadMillis) {}

    boolean areFilesGone() {
        return reports.stream().anyMatch(NodeReport::areFilesGone);
    }

    /** Returns the number of partitions that still have a majority of working disks. */
    long writablePartitions() {
        return IntStream.range(0, cluster.ring().partitions())
                .filter(this::isWritable)
                .count();
    }

    private boolean isWritable(int partition) {
        long able = replicas(partition).stream().filter(NodeReport::canWrite).count();
        return 2 * able
                > Math.min(cluster.ring().replicas(), cluster.ring().nodes().size());
    }

    /** Returns the nodes with a replica, the most up-to-date first. */
    private List<NodeReport> replicas(int partition) {
        return reports.stream()
                .filter(node -> node.number(partition, "applied_index", 0) > 0)
                .sorted(Comparator.comparingLong(node -> -node.number(partition, "applied_index", 0)))
                .toList();
    }

    /** Writes the backup, and returns how it may be incomplete. Only one partition at a time is in memory. */
    List<String> write(BackupWriter backup, long wallMillis) throws IOException {
        terminal.println(
                "Files of the nodes are gone, so the backup reads the memory of the nodes. It includes cached items.");
        backup.begin(cluster.name(), wallMillis);
        List<String> warnings = new ArrayList<>();
        LastVotes votes = new LastVotes();
        List<Integer> undecided = new ArrayList<>();
        List<Integer> missing = new ArrayList<>();
        for (int partition = 0; partition < cluster.ring().partitions(); partition++) {
            Optional<State> state = load(partition, warnings);
            if (state.isEmpty()) {
                missing.add(partition);
            } else if (votes.add(state.get().store)) {
                undecided.add(partition);
            } else {
                write(state.get(), backup);
            }
        }
        for (int partition : undecided) {
            State state = load(partition, warnings)
                    .orElseThrow(() -> new IOException("partition " + partition + " cannot be read again"));
            votes.add(state.store); // a writable partition may have new transactions
            votes.decide(state.store);
            write(state, backup);
        }
        if (missing.size() == cluster.ring().partitions()) {
            throw new IOException("no node has sent a partition");
        }
        backup.end();
        warnOfGaps(missing, warnings);
        return warnings;
    }

    private void warn(List<String> warnings, String warning) {
        terminal.println("WARNING: " + warning);
        warnings.add(warning);
    }

    private void warnOfGaps(List<Integer> missing, List<String> warnings) {
        if (!missing.isEmpty()) {
            warn(warnings, "all items are missing in partitions " + missing + ", because no node has sent them.");
        }
        if (reports.stream().filter(NodeReport::isUp).count()
                < Math.max(reports.size(), cluster.ring().nodes().size())) {
            warn(warnings, "the last writes may be missing, because not all nodes answer.");
        }
        if (writablePartitions() > 0) {
            warn(
                    warnings,
                    "some partitions may still accept writes. Unless the clients are stopped, the backup"
                            + " may have only a part of a transaction.");
        }
    }

    private static void write(State state, BackupWriter backup) throws IOException {
        backup.beginPartition(state.store.partition(), state.store.appliedIndex(), state.store.lastCas());
        StoppedNode.readItems(state.store, backup::items, state.aheadMillis);
        backup.endPartition();
    }

    private Optional<State> load(int partition, List<String> warnings) {
        for (NodeReport replica : replicas(partition)) {
            NodeTarget node = cluster.nodes().get(reports.indexOf(replica));
            try (NodeConnection connection = new NodeConnection(node, login, NodeConnection.LONG_TIMEOUT_MILLIS)) {
                long aheadMillis = numberAfter("STATE ", connection.ask("backup " + partition + " state"));
                PartitionStore store =
                        StoreSnapshot.restore(partition, cluster.ring().partitions(), new Pieces(connection)::read);
                return Optional.of(new State(store, aheadMillis));
            } catch (IOException e) {
                warn(
                        warnings,
                        "the last writes may be missing in partition " + partition + ", because it cannot be read from "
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
