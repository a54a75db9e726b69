package io.ringleader.node.routing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Contains all queues of this node's router. Each partition has three: for reads, for writes, and for entries of
 * transactions. This class also remembers which queues may have a batch to send.
 */
final class PartitionQueues implements Iterable<PartitionQueue> {
    private final List<PartitionQueue> queues = new ArrayList<>();
    private final ArrayDeque<PartitionQueue> dirty = new ArrayDeque<>();

    PartitionQueues(int partitions) {
        for (int partition = 0; partition < partitions; partition++) {
            queues.add(new PartitionQueue(partition, false, false));
            queues.add(new PartitionQueue(partition, true, false));
            queues.add(new PartitionQueue(partition, true, true));
        }
    }

    PartitionQueue of(int partition, boolean write) {
        return queues.get(3 * partition + (write ? 1 : 0));
    }

    PartitionQueue ofTransactions(int partition) {
        return queues.get(3 * partition + 2);
    }

    /** Called when the queue may have a batch to send. */
    void touch(PartitionQueue queue) {
        if (!queue.dirty) {
            queue.dirty = true;
            dirty.add(queue);
        }
    }

    /** Returns the next queue that may have a batch to send; null if there is none. */
    PartitionQueue pollTouched() {
        PartitionQueue queue = dirty.poll();
        if (queue != null) {
            queue.dirty = false;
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
