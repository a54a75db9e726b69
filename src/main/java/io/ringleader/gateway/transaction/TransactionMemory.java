package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import java.util.Arrays;

/** Shares the budget for transactions among the partitions, so that a partition without a majority cannot use it up. */
final class TransactionMemory {
    /** How much memory a transaction takes in addition to its parts. */
    private static final long OWN_BYTES = 1 << 10;

    final Budget budget;

    /** By partition: the memory of all attempts whose outcome the partition does not know yet. */
    private final long[] waitingBytes;

    TransactionMemory(Budget budget, int partitions) {
        this.budget = budget;
        waitingBytes = new long[partitions];
    }

    static long bytesOf(TransactionPlan plan) {
        return plan.bytes() + OWN_BYTES;
    }

    /** Returns the transaction's lane in the budget: the partition for which most unfinished transactions wait. */
    int laneOf(TransactionPlan plan) {
        int slowest = Budget.ANY;
        for (int partition : plan.partitions()) {
            slowest = slowest == Budget.ANY || waitingBytes[partition] > waitingBytes[slowest] ? partition : slowest;
        }
        return slowest;
    }

    /** See {@link Coordinator#haveRoom}. */
    boolean haveRoom(TransactionPlan plan, int times) {
        long freeBytes = budget.waiters() > 0 ? 0 : budget.freeBytes() - plan.bytes();
        return Arrays.stream(plan.partitions()).allMatch(partition -> times * waitingBytes[partition] < freeBytes);
    }

    void onAsked(int partition, TransactionPlan plan) {
        waitingBytes[partition] += bytesOf(plan);
    }

    /** Called when a partition that was asked knows the outcome of the attempt. */
    void onFinished(int partition, TransactionPlan plan) {
        waitingBytes[partition] -= bytesOf(plan);
        expect(waitingBytes[partition] >= 0, "a partition stops waiting once for each attempt");
    }

    boolean isUnused() {
        return Arrays.stream(waitingBytes).allMatch(bytes -> bytes == 0);
    }
}
