package io.ringleader.lab.sim.disaster;

import io.ringleader.backup.BackupReader;
import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.NodeObserver;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.StepObserver;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that the real {@code backup --data --before-flush} finds the state before the last {@code flush_all} of each
 * partition. To know this state, the check keeps all committed entries, and applies them to stores of its own.
 */
public final class FlushUndo implements NodeObserver {
    private static final long SNAPSHOTS_MILLIS = 500;

    private static final class Log {
        final Map<SnapshotPoint, byte[]> uncommitted = new HashMap<>();
        final List<byte[]> committed = new ArrayList<>();
    }

    private final Map<Integer, Log> logs = new TreeMap<>();

    @Override
    public StepObserver of(int node, int partition) {
        Log log = logs.computeIfAbsent(partition, _ -> new Log());
        return new StepObserver() {
            @Override
            public void effectsTaken(Raft raft, Effects effects) {
                for (Durable durable : effects.durables()) {
                    if (durable instanceof Entry entry && entry.index() > log.committed.size()) {
                        log.uncommitted.computeIfAbsent(placeOf(entry), _ -> commandsOf(entry));
                    }
                }
                while (log.committed.size() < raft.commitIndex()) {
                    log.committed.add(log.uncommitted.remove(placeOf(raft.entry(log.committed.size() + 1L))));
                }
            }
        };
    }

    private static SnapshotPoint placeOf(Entry entry) {
        return new SnapshotPoint(entry.index(), entry.term());
    }

    private static byte[] commandsOf(Entry entry) {
        return entry.type() == EntryType.COMMANDS
                ? Arrays.copyOfRange(entry.bytes(), entry.offset(), entry.offset() + entry.length())
                : new byte[0];
    }

    /** Lets all replicas take one more snapshot, and checks the backup. Returns false if no flush has taken effect. */
    public boolean check(SimCluster cluster) {
        if (storesBeforeFlush().isEmpty()) {
            return false;
        }
        cluster.nodes().forEach(node -> cluster.rafts(node).keySet().forEach(cluster.probe(node)::takeSnapshot));
        cluster.runMillis(SNAPSHOTS_MILLIS);
        cluster.awaitEqualReplicas(); // a delayed flush may have become due meanwhile
        Map<String, String> expected = Contents.decided(storesBeforeFlush());
        StringWriter warnings = new StringWriter();
        Map<String, String> found = backUp(cluster, warnings);
        List<String> wrong = Stream.concat(expected.keySet().stream(), found.keySet().stream())
                .filter(key -> !Objects.equals(expected.get(key), found.get(key)))
                .distinct()
                .toList();
        if (!wrong.isEmpty()) {
            throw cluster.failure("A flush cannot be undone: the backup has " + found.size() + " items instead of "
                    + expected.size() + ", and differs in " + wrong.size() + " keys such as " + wrong.get(0) + ". "
                    + warnings);
        }
        return true;
    }

    private List<PartitionStore> storesBeforeFlush() {
        List<PartitionStore> stores = new ArrayList<>();
        logs.forEach((partition, log) -> {
            int flush = (int) apply(partition, log.committed).flushIndex();
            if (flush > 0) {
                PartitionStore store = apply(partition, log.committed.subList(0, flush - 1));
                byte[] last = log.committed.get(flush - 1);
                store.applyUntilFlush(last, 0, last.length);
                stores.add(store);
            }
        });
        return stores;
    }

    private PartitionStore apply(int partition, List<byte[]> entries) {
        PartitionStore store = new PartitionStore(partition, logs.size());
        entries.forEach(entry -> store.apply(store.appliedIndex() + 1, entry, new ByteWriter()));
        return store;
    }

    /** Also reads the machines that were put away, because a partition may have moved since its flush. */
    private static Map<String, String> backUp(SimCluster cluster, StringWriter warnings) {
        List<Integer> nodes = Stream.concat(cluster.nodes().stream(), cluster.spares().stream())
                .filter(node -> cluster.disk(node).exists("wal"))
                .toList();
        Map<String, String> items = new TreeMap<>();
        try {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            MachineSnapshot.stopped(cluster, nodes, 1).backUp(file, new PrintWriter(warnings));
            BackupReader.read(new ByteArrayInputStream(file.toByteArray()), item -> Contents.add(item, items));
        } catch (IOException e) {
            throw cluster.failure("A flush cannot be undone: " + e + ". " + warnings);
        }
        return items;
    }
}
