package io.ringleader.gateway.transaction;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets the transactions of this gateway change a key in the order of their arrival. These queues only save attempts
 * that would meet a lock. Isolation depends on the locks in the partitions alone, so a transaction may leave at any
 * time.
 *
 * <p>Each key has a queue like that of a reader-writer lock. An <em>exclusive</em> transaction begins when it is first in
 * the queues of all its keys. A <em>shared</em> transaction waits only for exclusive transactions before it. A transaction
 * joins all its queues at one moment, so there is no deadlock.
 */
final class KeyQueues {
    /**
     * While transactions follow each other at a key, other gateways cannot lock it. So this gateway pauses after this
     * time.
     */
    static final long STREAK_NANOS = 40_000_000L;

    /** The queues have at most this many entries, which take about 1 MiB. Further transactions do not queue. */
    static final int ENTRIES_MAX = 8_192;

    private static final long NO_STREAK = Long.MAX_VALUE;

    /** The place of one transaction in the queues of its keys. */
    final class Place {
        private final List<Queue> joined = new ArrayList<>(2);
        private final boolean isExclusive;

        /** Begins the transaction; null if it has begun. */
        private Runnable begin;

        private Place(boolean isExclusive, Runnable begin) {
            this.isExclusive = isExclusive;
            this.begin = begin;
        }

        /** Begins the transaction if it has not begun, and no earlier transaction is in its way. */
        void beginIfDue() {
            if (begin != null && joined.stream().allMatch(queue -> queue.admits(this))) {
                Runnable once = begin;
                begin = null;
                once.run();
            }
        }

        boolean isAwaited() {
            return isExclusive && joined.stream().anyMatch(queue -> queue.places.size() > 1);
        }

        /** Called when the transaction has met a lock, which shows that another node has had its turn. */
        void onBusy() {
            joined.forEach(Queue::endStreak);
        }

        /**
         * Called when the transaction has committed. Begins or continues a streak at each key for which another
         * transaction waits. Returns whether a streak has ended, so that other nodes must get a turn now.
         */
        boolean onCommitted(long nowNanos) {
            boolean hasEnded = false;
            for (Queue queue : joined) {
                if (isExclusive && queue.places.size() > 1) {
                    queue.continueStreak(nowNanos);
                    if (nowNanos - queue.streakBeganNanos >= STREAK_NANOS) {
                        queue.endStreak();
                        hasEnded = true;
                    }
                }
            }
            return hasEnded;
        }

        /** Leaves all queues, and begins the transactions that no longer need to wait, including this transaction. */
        void leave() {
            List<Place> next = new ArrayList<>();
            for (Queue queue : joined) {
                queue.remove(this, next);
            }
            joined.clear();
            beginIfDue();
            next.forEach(Place::beginIfDue);
        }
    }

    private final class Queue {
        private final long keyHash;
        private final ArrayDeque<Place> places = new ArrayDeque<>(2);
        private int exclusives;
        private long streakBeganNanos = NO_STREAK;

        Queue(long keyHash) {
            this.keyHash = keyHash;
        }

        void add(Place place) {
            places.add(place);
            exclusives += place.isExclusive ? 1 : 0;
            entries++;
        }

        /** Adds the places to {@code next} that may have waited for this place. */
        void remove(Place place, List<Place> next) {
            places.remove(place);
            exclusives -= place.isExclusive ? 1 : 0;
            entries--;
            if (places.isEmpty()) {
                byKey.remove(keyHash);
            } else if (places.peek().isExclusive) {
                next.add(places.peek());
            } else if (place.isExclusive) {
                places.stream().takeWhile(each -> !each.isExclusive).forEach(next::add);
            }
        }

        boolean admits(Place place) {
            if (place.isExclusive || exclusives == 0) {
                return exclusives == 0 || places.peek() == place;
            }
            return places.stream().takeWhile(each -> each != place).noneMatch(each -> each.isExclusive);
        }

        void continueStreak(long nowNanos) {
            streakBeganNanos = Math.min(streakBeganNanos, nowNanos);
        }

        void endStreak() {
            streakBeganNanos = NO_STREAK;
        }
    }

    private final Map<Long, Queue> byKey = new HashMap<>();
    private int entries;

    /**
     * Puts the transaction into the queues of the keys that it changes. The caller then calls {@link Place#beginIfDue}.
     *
     * <p>A transaction is exclusive if it will lock its keys, and if its conditions may still hold when its turn comes.
     * Suppose 20 clients have read a counter, and send transactions with its cas id: 19 of them will be refused, which
     * takes only one round trip if they begin together.
     */
    Place join(TransactionPlan plan, Runnable begin) {
        boolean locks = plan.partitions().length > 1 && !plan.isRun();
        Place place = new Place(locks && plan.versioned.stream().noneMatch(this::has), begin);
        if (entries + plan.changed.size() <= ENTRIES_MAX) {
            for (Long hash : plan.changed) {
                Queue queue = byKey.computeIfAbsent(hash, Queue::new);
                queue.add(place);
                place.joined.add(queue);
            }
        }
        return place;
    }

    /**
     * Returns the keys that the transaction updates, and that an earlier transaction is about to change. Returns
     * no keys for a transaction of one partition, because its attempt locks nothing.
     */
    List<TransactionPlan.Key> doubted(TransactionPlan plan) {
        if (plan.versioned.isEmpty() || plan.partitions().length == 1) {
            return List.of();
        }
        return plan.keys.stream()
                .filter(key -> plan.updates(key) && has(key.hash()))
                .toList();
    }

    /** Returns whether all counters are right, and no queue is empty. */
    boolean areCounted() {
        int places = 0;
        for (Queue queue : byKey.values()) {
            long exclusives =
                    queue.places.stream().filter(each -> each.isExclusive).count();
            if (queue.places.isEmpty() || exclusives != queue.exclusives) {
                return false;
            }
            places += queue.places.size();
        }
        return places == entries && entries <= ENTRIES_MAX;
    }

    /** Returns whether a transaction or run of this gateway is about to change the key. */
    boolean has(long keyHash) {
        return !byKey.isEmpty() && byKey.containsKey(keyHash);
    }
}
