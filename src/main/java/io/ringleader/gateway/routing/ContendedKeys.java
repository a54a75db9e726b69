package io.ringleader.gateway.routing;

import io.ringleader.gateway.LockDelays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The hashes of the keys at which a partition has recently stopped a batch of one queue. A key is <em>stuck</em> if its
 * lock has outlasted a second try, and some time. All of this is only a guess, which decides when a command is sent.
 */
final class ContendedKeys {
    /** A key takes about 100 bytes. */
    private static final int KEYS_MAX = 128;

    /** @param sinceNanos since when this router has watched the lock without a gap */
    private record Stop(long sinceNanos, long lastNanos, boolean isStuck) {}

    private final SequencedMap<Long, Stop> oldestFirst = new LinkedHashMap<>();

    void onStopped(long key, boolean isSecondTry, long nowNanos) {
        Stop last = oldestFirst.get(key);
        boolean isStuck =
                last != null && (last.isStuck || (isSecondTry && nowNanos - last.sinceNanos >= LockDelays.STUCK_NANOS));
        long sinceNanos = isSecondTry || isStuck ? watchedSince(key, nowNanos) : nowNanos;
        put(key, new Stop(sinceNanos, nowNanos, isStuck));
    }

    /** Called when the partition has refused a command for an old lock. Returns since when the lock was watched. */
    long onRefused(long key, long nowNanos) {
        long sinceNanos = watchedSince(key, nowNanos);
        put(key, new Stop(sinceNanos, nowNanos, true));
        return sinceNanos;
    }

    void onServed(long key) {
        oldestFirst.computeIfPresent(key, (_, stop) -> new Stop(stop.lastNanos, stop.lastNanos, false));
    }

    private long watchedSince(long key, long nowNanos) {
        Stop last = oldestFirst.get(key);
        return last != null && nowNanos - last.lastNanos < LockDelays.REMEMBERED_NANOS ? last.sinceNanos : nowNanos;
    }

    private void put(long key, Stop stop) {
        oldestFirst.remove(key);
        oldestFirst.put(key, stop);
        if (oldestFirst.size() > KEYS_MAX) {
            oldestFirst.pollFirstEntry();
        }
    }

    /** Forgets old keys. A stuck key stays for as long as its commands may wait for their turn. */
    void forgetOld(long nowNanos, RouterSettings settings) {
        long stuckNanos = settings.commandTimeoutNanos();
        oldestFirst
                .values()
                .removeIf(
                        stop -> nowNanos - stop.lastNanos > (stop.isStuck ? stuckNanos : LockDelays.REMEMBERED_NANOS));
    }

    boolean isEmpty() {
        return oldestFirst.isEmpty();
    }

    /** Commands without a key have the hash 0, but have nothing to do with each other. */
    boolean contains(long key) {
        return key != 0 && oldestFirst.containsKey(key);
    }

    boolean isStuck(long key) {
        Stop stop = oldestFirst.get(key);
        return stop != null && stop.isStuck;
    }
}
