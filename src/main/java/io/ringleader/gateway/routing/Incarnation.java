package io.ringleader.gateway.routing;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.store.command.CommandBatch;
import java.util.function.LongConsumer;

/**
 * The incarnation of this process: a number that grows with each start of the node. The numbers of batches begin again
 * after a restart, so each batch also carries the incarnation. A partition refuses a batch as stale if it has seen a
 * higher incarnation of the same node.
 */
public final class Incarnation {
    private final PartitionQueues queues;
    private long current;
    private LongConsumer whenOutdated = highest -> {};

    Incarnation(long first, PartitionQueues queues) {
        current = first;
        this.queues = queues;
    }

    public long current() {
        return current;
    }

    /**
     * Sets the function to call when this process needs a higher incarnation, because a partition knows an earlier
     * process of this node with a higher one. The function receives the incarnation of the earlier process.
     */
    public void whenOutdated(LongConsumer then) {
        whenOutdated = then;
    }

    /** Sets an incarnation that is higher than the incarnations of all known earlier processes. */
    public void raiseTo(long higher) {
        expect(higher >= current, "the incarnation never falls");
        if (higher != current) {
            queues.forEach(queue -> queue.keepIncarnation(current));
        }
        current = higher;
    }

    /**
     * Called when a partition has refused the batch as stale. Asks for a higher incarnation if necessary, and returns
     * whether the batch may be sent again. Suppose the node has got a new disk, and the other nodes forgot its last
     * incarnation in a power cut. Or a process with a wrong id was accepted for a moment. This process gets no higher
     * incarnation while other nodes are connected to such a process.
     *
     * <p>If an earlier attempt got no result, the batch must fail: perhaps the partition applied that attempt before the
     * other process took the place of this process for a while.
     *
     * @param highest the highest incarnation of this node that the partition knows
     */
    boolean tryRenew(Batch batch, long highest) {
        if (batch.attempts.uncertain || batch.keptIncarnation != 0) {
            return false;
        }
        if (isOutdated(batch)) {
            return true; // this process has a higher incarnation already
        }
        if (highest <= current) {
            return false;
        }
        whenOutdated.accept(highest);
        return true;
    }

    /** Returns whether the batch has an old incarnation, and may get the current one because no copy was applied. */
    boolean needsNewHeader(Batch batch) {
        return batch.queue.write && !batch.attempts.uncertain && isOutdated(batch);
    }

    private boolean isOutdated(Batch batch) {
        return batch.keptIncarnation == 0 && CommandBatch.incarnation(batch.bytes, 0) < current;
    }
}
