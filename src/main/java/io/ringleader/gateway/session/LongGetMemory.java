package io.ringleader.gateway.session;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Pace;
import io.ringleader.memcached.RequestHandler;

/**
 * The memory for the keys of one {@code get} whose line is too long for the input buffer. Such gets are rare, so they have
 * no budget of their own, which would cost the items room. Each counts as an open transaction of the largest size.
 */
final class LongGetMemory implements Budget.Waiter {
    /** Long gets have a lane of their own, so that no transaction waits behind them. */
    private static final int LANE = 0;

    private final ClientServices services;
    private final Budget.Claim claim;
    private final long claimBytes;
    private final Runnable wakeSession;
    private final Pace pace = new Pace();
    private long sinceNanos;
    private boolean isBusy;

    /** @param wakeSession runs when the waiting is over */
    LongGetMemory(ClientServices services, Runnable wakeSession) {
        this.services = services;
        this.wakeSession = wakeSession;
        claim = services.transactions().open.claim(this);
        claimBytes = services.transactions().open.size().reserveBytes();
    }

    /** Claims the memory. Returns false while the get must wait. */
    boolean claim() {
        if (!claim.isWaiting()) {
            sinceNanos = services.clock().monotonicNanos();
        }
        return isBusy || claim.grow(claimBytes, LANE);
    }

    /**
     * See {@link RequestHandler#beginLongGet}. The heap has two bytes for each byte of this budget, and the pieces with the
     * keys waste less than 1/64.
     */
    long lineMaxBytes() {
        return isBusy ? RequestHandler.BUSY : 2 * claimBytes / 64 * 63;
    }

    /** Returns whether the client holds the memory, but neither sends its line nor reads its replies. */
    boolean checkStalled(boolean waitsForClient, long movedBytes, long nowNanos) {
        if (claim.bytes() == 0 || !waitsForClient) {
            pace.reset();
            return false;
        }
        return pace.checkStalled(movedBytes, nowNanos, services.memory().commands);
    }

    @Override
    public void onGranted() {
        wakeSession.run();
    }

    /** A get waits as long as any other command, which is longer than a transaction waits. */
    @Override
    public void onOverdue() {
        if (services.clock().monotonicNanos() - sinceNanos
                >= services.memory().commands.maxWaitNanos()) {
            claim.stopWaiting();
            isBusy = true;
            wakeSession.run();
        }
    }

    void release() {
        claim.release();
    }
}
