package io.ringleader.store.old;

import io.ringleader.store.command.ByteWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The keys that are reserved for proxies of release 0.10.0. Their transactions have no start times, so they cannot wait in the
 * {@code LockQueue}, and would never find a popular key free.
 *
 * <p>When such a transaction keeps losing, its proxy sends a read of the key through the log. If this read meets a lock, the key is
 * reserved: transactions with start times wait until a transaction without a start time has committed the key, or until the time is up.
 * The reservations are part of the replicated state.
 */
public final class OldProxyTurns {
    private static final int KEYS_MAX = 1_024;

    /** By the hash of a key: the time of the partition at which the reservation ends. */
    private final SortedMap<Long, Long> untilMillis = new TreeMap<>();

    private final LongConsumer onFreed;

    /** @param onFreed called with the hash of each key whose reservation ends */
    public OldProxyTurns(LongConsumer onFreed) {
        this.onFreed = onFreed;
    }

    public void reserve(long hash, long endMillis) {
        if (untilMillis.size() < KEYS_MAX) {
            untilMillis.putIfAbsent(hash, endMillis);
        }
    }

    public void end(long hash) {
        if (covers(hash)) {
            untilMillis.remove(hash);
            onFreed.accept(hash);
        }
    }

    public void removeExpired(long nowMillis) {
        if (!isEmpty()) {
            List.copyOf(untilMillis.keySet()).stream()
                    .filter(hash -> untilMillis.get(hash) <= nowMillis)
                    .forEach(this::end);
        }
    }

    public boolean covers(long hash) {
        return !isEmpty() && untilMillis.containsKey(hash);
    }

    public boolean isEmpty() {
        return untilMillis.isEmpty();
    }

    public void writeTo(ByteWriter out) {
        out.putInt(untilMillis.size());
        untilMillis.forEach((hash, millis) -> {
            out.putLong(hash);
            out.putLong(millis);
        });
    }

    /** @param in the numbers that {@link #writeTo} has written after the count */
    public void readFrom(int count, LongSupplier in) {
        for (int left = count; left > 0; left--) {
            untilMillis.put(in.getAsLong(), in.getAsLong());
        }
    }
}
