package io.ringleader.node.replica;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.TransactionCommands;

/**
 * Tells a leader when it should propose no plain writes: from the entry that begins a
 * {@linkplain TransactionCommands#holderOfWrites hold of writes} until the entry that releases it, or until its time is over.
 * Safety does not depend on this class. If a write gets into the log meanwhile, the stores end the hold, and the backup starts over.
 */
final class WriteHold {
    private static final long NONE = 0;

    private long holder = NONE;
    /** The term in which this node has proposed the hold. */
    private long term;
    /** Counts the holds, so that the timer of a released hold does not end a later hold. */
    private long begun;

    boolean isInForce(long presentTerm) {
        return holder != NONE && term == presentTerm;
    }

    /**
     * Called when the leader has proposed this batch of transactions.
     *
     * @param doWritesWait whether writes still wait for an earlier hold. Then no new hold begins, because overlapping backups could
     *     keep these writes waiting forever
     * @param onTimeout runs if the hold ends without its release
     */
    void onProposed(byte[] batch, long presentTerm, boolean doWritesWait, Loop loop, Runnable onTimeout) {
        CommandReader entry =
                new CommandReader().reset(batch, CommandBatch.HEADER_BYTES, batch.length - CommandBatch.HEADER_BYTES);
        while (entry.next()) {
            if (entry.op() != Op.HOLD || !TransactionCommands.isHolderOfWrites(entry.delta())) {
                continue;
            }
            if (entry.exptime() == 0 && entry.delta() == holder) {
                holder = NONE;
            } else if (entry.exptime() > 0 && !isInForce(presentTerm) && !doWritesWait) {
                holder = entry.delta();
                term = presentTerm;
                endAfter(entry.exptime(), loop, onTimeout);
            }
        }
    }

    private void endAfter(long millis, Loop loop, Runnable onTimeout) {
        long number = ++begun;
        loop.schedule(millis * Clock.NANOS_PER_MILLI, () -> {
            if (begun == number && holder != NONE) {
                holder = NONE;
                onTimeout.run();
            }
        });
    }
}
