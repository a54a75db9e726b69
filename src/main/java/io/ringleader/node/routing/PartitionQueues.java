package io.ringleader.node.routing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Contains all queues of this node's router. Each partition has four: for reads, for writes, for entries of
 * transactions, and for deferred reads. This class also remembers which queues may have a batch to send.
 */
final class PartitionQueues implements Iterable<PartitionQueue> {
    private static final long NEVER = Long.MAX_VALUE;

    private final List<PartitionQueue> queues = new ArrayList<>();
    private final ArrayDeque<PartitionQueue> dirty = new ArrayDeque<>();

    /** By partition: when it was first asked after its last result; {@link #NEVER} if it was not asked since. */
    private final long[] owingSinceNanos;

    PartitionQueues(int partitions, int keptBytes) {
        owingSinceNanos = new long[partitions];
        Arrays.fill(owingSinceNanos, NEVER);
        int eachBytes = keptBytes / partitions / 3;
        for (int partition = 0; partition < partitions; partition++) {
            PartitionQueue deferred = new PartitionQueue(partition, false, false, 0, null);
            queues.add(new PartitionQueue(partition, false, false, eachBytes, deferred));
            queues.add(new PartitionQueue(partition, true, false, eachBytes, null));
            queues.add(new PartitionQueue(partition, true, true, eachBytes, null));
            queues.add(deferred);
        }
    }

    PartitionQueue of(int partition, boolean write) {
        return queues.get(4 * partition + (write ? 1 : 0));
    }

    PartitionQueue ofTransactions(int partition) {
        return queues.get(4 * partition + 2);
    }

    List<PartitionQueue> allOf(int partition) {
        return queues.subList(4 * partition, 4 * partition + 4);
    }

    void onAsked(int partition, long nowNanos) {
        owingSinceNanos[partition] = Math.min(owingSinceNanos[partition], nowNanos);
    }

    /** Called when the partition has answered a batch, or has a new leader. */
    void onAlive(int partition) {
        owingSinceNanos[partition] = NEVER;
    }

    boolean isOwingSince(int partition, long nanos) {
        return owingSinceNanos[partition] <= nanos;
    }

    /** Called when the queue may have a batch to send. */
    void touch(PartitionQueue queue) {
        if (queue.markDirty()) {
            dirty.add(queue);
        }
    }

    /** Called when a batch in flight has ended. Reads may have waited for a batch of deferred reads. */
    void onFinished(PartitionQueue queue) {
        touch(queue);
        PartitionQueue reads = of(queue.partition, false);
        if (queue == reads.deferred) {
            touch(reads);
        }
    }

    /** Returns the next queue that may have a batch to send; null if there is none. */
    PartitionQueue pollTouched() {
        PartitionQueue queue = dirty.poll();
        if (queue != null) {
            queue.markClean();
        }
        return queue;
    }

    int touched() {
        return dirty.size();
    }

    @Override
    public Iterator<PartitionQueue> iterator() {
        return queues.iterator();
    }
}
