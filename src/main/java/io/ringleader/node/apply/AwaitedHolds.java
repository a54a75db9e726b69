package io.ringleader.node.apply;

import io.ringleader.store.PartitionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The backups that wait until a replica applies their hold of writes. Each replica captures its items right after that entry, so the
 * hold need not last until a slow follower has applied it. Only the store loop uses this class.
 */
public final class AwaitedHolds {
    /** @param capture runs once: when the replica has the hold, or when the replica is removed or replaced */
    public record Waiter(int partition, int holder, Runnable capture) {}

    private final List<Waiter> waiters = new ArrayList<>();

    public void add(Waiter waiter) {
        waiters.add(waiter);
    }

    public void remove(Waiter waiter) {
        waiters.remove(waiter);
    }

    /** Called after each entry. */
    void onApplied(PartitionStore store) {
        if (!waiters.isEmpty()) {
            wake(waiter -> waiter.partition == store.partition() && store.hasHold(waiter.holder));
        }
    }

    void onRemoved(int partition) {
        wake(waiter -> waiter.partition == partition);
    }

    private void wake(Predicate<Waiter> isDue) {
        for (Waiter waiter : waiters.stream().filter(isDue).toList()) {
            waiters.remove(waiter);
            waiter.capture.run();
        }
    }
}
