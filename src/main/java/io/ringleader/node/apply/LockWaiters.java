package io.ringleader.node.apply;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.store.PartitionStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Delays a read, or the result of a write, while a transaction locks the key of the command. An immediate result would
 * only make the router repeat the command at once. The delay ends after {@link #HELD_NANOS}, even if the key is still
 * locked. The result shows the router that this node is alive, and the router can refuse the command if it has waited
 * for too long. Only the store loop uses this class.
 */
final class LockWaiters {
    /**
     * A command waits here for at most about this long. This is much shorter than the time after which a router repeats
     * a batch.
     */
    static final long HELD_NANOS = 50_000_000L;

    private record Waiter(int partition, long keyHash, long untilNanos, Runnable then) {}

    private final Loop loop;
    private final Clock clock;
    private final IntFunction<PartitionStore> stores;
    private List<Waiter> waiters = new ArrayList<>();
    private boolean ticking;

    /** @param stores returns the store of a partition; null if this node no longer has a replica of it */
    LockWaiters(Loop loop, Clock clock, IntFunction<PartitionStore> stores) {
        this.loop = loop;
        this.clock = clock;
        this.stores = stores;
    }

    /**
     * Runs {@code then} when no transaction locks the key of the waiting command any more. After {@link #HELD_NANOS},
     * runs it even if the key is still locked.
     *
     * @param keyHash the hash of that key
     */
    void add(int partition, long keyHash, Runnable then) {
        Marks.reached("a command waits for the lock of a transaction");
        waiters.add(new Waiter(partition, keyHash, clock.monotonicNanos() + HELD_NANOS, then));
        if (!ticking) {
            ticking = true;
            loop.schedule(HELD_NANOS, this::tick);
        }
    }

    /**
     * Lets a command continue if no transaction locks its key any more. Must be called after entries were applied,
     * because these entries may have ended transactions.
     */
    void releaseUnlocked() {
        expect(waiters.isEmpty() || ticking, "a timer ends each wait for a lock");
        if (!waiters.isEmpty()) {
            release(Long.MIN_VALUE);
        }
    }

    private void tick() {
        release(clock.monotonicNanos());
        ticking = !waiters.isEmpty();
        if (ticking) {
            loop.schedule(HELD_NANOS / 5, this::tick);
        }
    }

    private void release(long nowNanos) {
        List<Runnable> free = new ArrayList<>();
        for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            boolean over = nowNanos >= waiter.untilNanos;
            PartitionStore store = stores.apply(waiter.partition);
            if (over || store == null || !store.isLocked(waiter.keyHash)) {
                each.remove();
                free.add(waiter.then);
            }
        }
        free.forEach(Runnable::run);
    }
}
