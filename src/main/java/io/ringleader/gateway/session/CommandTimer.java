package io.ringleader.gateway.session;

import io.ringleader.memcached.RequestHandler.Kind;
import java.util.function.LongSupplier;

/**
 * Adds the durations of one connection's commands to the {@link ClientStats}. A duration ends when the result arrives, so a client
 * that reads slowly does not lengthen it. The writes between {@code begin} and {@code commit} take as long as their commit.
 */
final class CommandTimer {
    private final ClientStats stats;
    private final LongSupplier arrivedNanos;

    private boolean isInTransaction;
    private long uncommittedWrites;

    /** @param arrivedNanos returns when the latest results have arrived from a partition, without reading the clock */
    CommandTimer(ClientStats stats, LongSupplier arrivedNanos) {
        this.stats = stats;
        this.arrivedNanos = arrivedNanos;
    }

    void onResult(Command command) {
        command.onEnded(arrivedNanos.getAsLong());
    }

    /** Called for each result whose reply is written. Like {@code stats}, counts {@code mg} with the flag N as a read. */
    void onReply(Command command) {
        if (command.reply.operation().kind() == Kind.READ) {
            stats.reads.add(command.tookNanos());
        } else if (isInTransaction) {
            uncommittedWrites++;
        } else {
            stats.writes.add(command.tookNanos());
        }
    }

    void onTransactionBegun() {
        isInTransaction = true;
    }

    /** @param end the commit or rollback; null if the client has left */
    void onTransactionEnded(Command end) {
        if (end != null) {
            onResult(end);
        }
        for (; uncommittedWrites > 0; uncommittedWrites--) {
            stats.writes.add(end == null ? 0 : end.tookNanos());
        }
        isInTransaction = false;
    }
}
