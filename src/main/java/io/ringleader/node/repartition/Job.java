package io.ringleader.node.repartition;

import io.ringleader.config.RepartitionOrder;
import io.ringleader.loop.Loop;
import io.ringleader.loop.Reason;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.ring.Partitioning;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.item.UnreadPages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;

/** One step that runs in the background, while the command asks again and again for its answer. */
final class Job {
    /** Ends a step. The message is for the operator. */
    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refusal(String reason) {
            super(reason);
        }
    }

    interface Work {
        void run() throws IOException;
    }

    interface Reader {
        void read(SnapshotCapture replica) throws IOException;
    }

    final RepartitionOrder order;
    private final Loop snapshotLoop;
    private final StoreHost stores;
    private volatile int replicasRead;
    /** Null while the step runs. */
    private volatile String answer;

    Job(RepartitionOrder order, Loop snapshotLoop, StoreHost stores) {
        this.order = order;
        this.snapshotLoop = snapshotLoop;
        this.stores = stores;
    }

    boolean isRunning() {
        return answer == null;
    }

    /** Begins with OK, RUNNING, WAIT or CLIENT_ERROR. */
    String answer() {
        return isRunning() ? progress() : answer;
    }

    String progress() {
        return "RUNNING " + replicasRead;
    }

    void succeed(String facts) {
        answer = ("OK " + facts).strip();
    }

    /** Ends the step. The next copy of the order begins it again. */
    void postpone(String reason) {
        answer = "WAIT " + reason;
    }

    boolean isPostponed() {
        return answer().startsWith("WAIT");
    }

    void refuse(String reason) {
        answer = "CLIENT_ERROR " + reason;
    }

    /** Does the work on the snapshot loop. A broken disk stops the node, as it does for any snapshot. */
    void inBackground(Work work) {
        snapshotLoop.execute(() -> {
            try {
                work.run();
            } catch (Refusal e) {
                refuse(e.getMessage());
            } catch (DiskFullException e) {
                refuse("it cannot write its files: " + Reason.of(e));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Passes the stores of these partitions to the task, on the store loop, when they know the shares of their children. */
    void whenCounted(List<Integer> partitions, Partitioning next, Consumer<List<PartitionStore>> task) {
        stores.inheritance.whenCounted(partitions, next, task);
    }

    /**
     * Passes these replicas to the reader, and then does the last work. Captures only one replica at a time, to save
     * memory. Stops if the reader ends the step.
     */
    void read(List<Integer> partitions, boolean isByPage, Reader reader, Work last) {
        if (replicasRead == partitions.size()) {
            inBackground(last);
            return;
        }
        int wanted = partitions.get(replicasRead);
        stores.captureAfter(
                wanted - 1,
                isByPage,
                (partition, replica) -> inBackground(() -> {
                    readOne(wanted, replica, reader);
                    if (isRunning()) {
                        replicasRead = partitions.indexOf(wanted) + 1;
                        read(partitions, isByPage, reader, last);
                    }
                }),
                () -> {}); // the reader ends soon anyway
    }

    private void readOne(int wanted, SnapshotCapture replica, Reader reader) throws IOException {
        try {
            if (replica == null || replica.partition() != wanted) {
                postpone("it has no usable replica of partition " + wanted);
            } else {
                reader.read(replica);
            }
        } catch (UnreadPages.Revoked _) {
            postpone("clients overwrite its partition " + wanted + " faster than it can measure the items");
        } finally {
            if (replica != null) {
                replica.release();
            }
        }
    }
}
