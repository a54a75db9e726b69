package io.ringleader.node.replica;

import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.persist.SnapshotKeeper;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.NodeRecovery.Recovered;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * Starts the replicas that recovery found on the disk of a node, with their stores. Used before the loops of the node
 * run.
 */
public final class GroupRecovery {
    private final Consumer<Runnable> snapshotReaders;
    private final SnapshotKeeper snapshots;
    private final StoreHost storeHost;
    private final RaftHost raftHost;

    public GroupRecovery(
            Consumer<Runnable> snapshotReaders, SnapshotKeeper snapshots, StoreHost storeHost, RaftHost raftHost) {
        this.snapshotReaders = snapshotReaders;
        this.snapshots = snapshots;
        this.storeHost = storeHost;
        this.raftHost = raftHost;
    }

    /** @throws IOException if a snapshot cannot be read */
    public void recover(Recovered recovered) throws IOException {
        Map<Integer, Future<PartitionStore>> stores = beginToLoad(recovered);
        for (Map.Entry<Integer, PersistentState> each : recovered.groups().entrySet()) {
            int partition = each.getKey();
            SnapshotPoint point = each.getValue().snapshot();
            PartitionGroup group = raftHost.add(partition, each.getValue());
            if (stores.containsKey(partition)) {
                storeHost.add(partition, loaded(stores.get(partition)), point.term());
                group.snapshotBytes = snapshots.fileBytes(partition, point);
            } else {
                storeHost.add(partition);
            }
        }
    }

    /** Begins to load all snapshots in parallel, because a node with much data spends most of its start on this. */
    private Map<Integer, Future<PartitionStore>> beginToLoad(Recovered recovered) {
        Map<Integer, Future<PartitionStore>> stores = new HashMap<>();
        recovered.groups().forEach((partition, found) -> {
            SnapshotPoint point = found.snapshot();
            if (!point.equals(SnapshotPoint.NONE)) {
                FutureTask<PartitionStore> task = new FutureTask<>(() -> snapshots.load(partition, point));
                stores.put(partition, task);
                snapshotReaders.accept(task);
            }
        });
        return stores;
    }

    private static PartitionStore loaded(Future<PartitionStore> store) throws IOException {
        try {
            return store.get();
        } catch (InterruptedException e) {
            throw new IllegalStateException("A thread that makes a node must not be interrupted.", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof RuntimeException unexpected) {
                throw unexpected;
            }
            if (cause instanceof Error error) {
                throw error;
            }
            throw (IOException) cause;
        }
    }
}
