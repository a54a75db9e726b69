package io.ringleader.node.link;

import io.ringleader.budget.Budget;

/**
 * The room that the output of one link has in the budget for answers.
 *
 * <p>A client waits in this budget until its answer has room. A link cannot wait, because it serves many clients. It refuses the
 * request instead, and the proxy repeats the request later. Suppose waiting clients take each byte that becomes free: the proxy
 * would never get a large value. So after a refusal, the link waits for a <em>reservation</em> like a client, and keeps this
 * reservation until the repeated request has arrived.
 */
final class AnswerRoom {
    /** This much output needs no claim. */
    static final int UNCLAIMED_BYTES = 4 << 10;

    /** How long a granted reservation lasts. A router backs off for at most one tick. */
    private static final int RESERVED_TICKS = 3;

    private final Budget budget;
    private final Budget.Claim claim;

    /** The size of the reservation, which may still wait in the budget; 0 if there is none. */
    private long reservedBytes;

    private int ticksLeft;
    private boolean isReservationTaken;

    AnswerRoom(Budget budget) {
        this.budget = budget;
        claim = budget.claim(() -> ticksLeft = RESERVED_TICKS);
    }

    /** Returns whether the link has more output than room. Then the link reads no more requests. */
    boolean isExceededBy(long outputBytes) {
        return outputBytes > claim.bytes() + UNCLAIMED_BYTES;
    }

    /** Claims room for this much output, without waiting. */
    boolean tryToClaim(long outputBytes) {
        return claim.growNow(outputBytes, Budget.ANY);
    }

    /** Releases all room that neither this output nor the reservation needs. */
    void shrinkTo(long outputBytes) {
        claim.shrink(Math.max(outputBytes, reservedBytes));
    }

    /** Begins to wait for the room of a refused request, unless the link already has a reservation. */
    void reserve(long resultBytes) {
        if (reservedBytes == 0 && resultBytes > UNCLAIMED_BYTES) {
            reservedBytes =
                    Math.min(resultBytes + UNCLAIMED_BYTES, budget.size().reserveBytes());
            ticksLeft = RESERVED_TICKS;
            isReservationTaken = false;
            claim.grow(reservedBytes, Budget.ANY);
        }
    }

    /** Gives the reservation to one request with large results. Returns false if the request needs room of its own. */
    boolean tryToTakeReservation(long resultBytes) {
        boolean fits = !isReservationTaken
                && resultBytes > UNCLAIMED_BYTES
                && reservedBytes >= resultBytes
                && !claim.isWaiting();
        isReservationTaken |= fits;
        return fits;
    }

    /** Ends the reservation if this answer is as large as the answer for which it was made. */
    void onAnswer(long answerBytes) {
        if (answerBytes + UNCLAIMED_BYTES >= reservedBytes && !claim.isWaiting()) {
            reservedBytes = 0;
        }
    }

    /** Ends a reservation that the proxy has not used in time, for example because it has asked another node. */
    void tick(long outputBytes) {
        if (reservedBytes > 0 && !claim.isWaiting() && --ticksLeft == 0) {
            reservedBytes = 0;
            shrinkTo(outputBytes);
        }
    }

    void release() {
        claim.release();
    }
}
