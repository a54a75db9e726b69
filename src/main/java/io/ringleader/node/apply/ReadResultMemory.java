package io.ringleader.node.apply;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import io.ringleader.loop.Loop;
import java.util.ArrayList;
import java.util.List;

/**
 * Claims memory for the results of reads until their receivers have them. Suppose three nodes each ask 16 partitions
 * for a value of 1 MiB. Without a limit, the store would copy all 48 values before the first one is sent.
 */
final class ReadResultMemory {
    /** Each node has only a few batches of reads in flight for each partition, so results of this size need no claim. */
    private static final int SHORT_BYTES = 4 << 10;

    private static final long MAX_WAIT_NANOS = 1_000_000_000L;

    /** A batch of reads that has had to wait. */
    interface Later {
        /** Serves the batch, and returns the size of its results. */
        int serve();

        void refuse();
    }

    final Budget budget;
    private final Loop loop;
    private final ResultSender sender;
    private Budget.Claim next;
    private List<Budget.Claim> ofThisBurst = new ArrayList<>();

    ReadResultMemory(Budget.Size size, Loop loop, ResultSender sender) {
        this.loop = loop;
        this.sender = sender;
        budget = new Budget(size, loop, MAX_WAIT_NANOS);
        next = budget.claim();
    }

    /** The results of a batch may have this size. If the first result is larger, it is the only one. */
    int maxBytes() {
        return (int) budget.size().reserveBytes();
    }

    /** Claims room for the largest results. If this returns true, the caller must call {@link #served}. */
    boolean begin() {
        return next.growNow(maxBytes(), Budget.ANY);
    }

    void served(int resultBytes) {
        keep(next, resultBytes);
        next = next.bytes() == 0 ? next : budget.claim();
    }

    private void keep(Budget.Claim claim, int resultBytes) {
        expect(claim.bytes() >= maxBytes(), "a read claims its room before it is served");
        claim.shrink(resultBytes <= SHORT_BYTES ? 0 : resultBytes);
        if (claim.bytes() > 0) {
            ofThisBurst.add(claim);
        }
    }

    /** Serves the batch when there is room. */
    void await(Later batch) {
        new Budget.Waiter() {
            final Budget.Claim claim = budget.claim(this);

            void begin() {
                if (claim.grow(maxBytes(), Budget.ANY)) {
                    onGranted();
                }
            }

            @Override
            public void onGranted() {
                keep(claim, batch.serve());
            }

            @Override
            public void onOverdue() {
                claim.release();
                batch.refuse();
            }
        }.begin();
    }

    /** Called when the results of this burst were flushed. */
    void atEndOfBurst() {
        expect(next.bytes() == 0, "each read that has begun is served");
        if (!ofThisBurst.isEmpty()) {
            List<Budget.Claim> delivered = ofThisBurst;
            ofThisBurst = new ArrayList<>();
            sender.afterDelivery(() -> loop.execute(() -> delivered.forEach(Budget.Claim::release)));
        }
    }
}
