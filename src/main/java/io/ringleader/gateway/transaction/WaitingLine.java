package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.require;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The waiters for one key, oldest first. Waiters with equal conditions form a group, and a read is judged once for each group. So
 * the handover of a lock costs about the same for any length of the line.
 */
final class WaitingLine {
    private static final Comparator<Place> OLDEST_FIRST = Comparator.comparingLong(place -> place.waiter.number);

    private static final class Group {
        final Condition condition;
        final SortedSet<Place> places = new TreeSet<>(OLDEST_FIRST);

        // The ids of the last reads in which the condition has failed, and has held.
        long lastFailedRead;
        long lastHeldRead;

        Group(Condition condition) {
            this.condition = condition;
        }
    }

    /** The place of one waiter in this line. */
    final class Place {
        final Waiter waiter;
        private final Group group;
        private final long firstRead;
        private final boolean followsAttempt;

        private Place(Waiter waiter, Group group, long firstRead) {
            this.waiter = waiter;
            this.group = group;
            this.firstRead = firstRead;
            followsAttempt = waiter.hasAttempted();
        }

        /** Whether a read has shown that the condition does not hold. */
        boolean hasFailed() {
            return group.lastFailedRead >= firstRead;
        }

        /** Whether a read has shown that the condition holds. */
        boolean hasHeld() {
            return group.lastHeldRead >= firstRead;
        }

        boolean isInLine() {
            return places.contains(this);
        }

        void leave() {
            require(places.remove(this) && group.places.remove(this), "a waiter leaves its place once");
            placesAfterAttempts -= followsAttempt ? 1 : 0;
            if (group.places.isEmpty()) {
                groups.remove(group.condition.terms());
            }
            onLeft.run();
        }
    }

    private final Runnable onLeft;
    private final SortedSet<Place> places = new TreeSet<>(OLDEST_FIRST);
    private final Map<List<?>, Group> groups = new LinkedHashMap<>();
    private int placesAfterAttempts;

    WaitingLine(Runnable onLeft) {
        this.onLeft = onLeft;
    }

    /** @param firstRead the lowest id of a read that counts for this waiter */
    Place join(Waiter waiter, Condition condition, long firstRead) {
        Group group = groups.computeIfAbsent(condition.terms(), _ -> new Group(condition));
        Place place = new Place(waiter, group, firstRead);
        require(places.add(place) && group.places.add(place), "a waiter has one place for each key");
        placesAfterAttempts += place.followsAttempt ? 1 : 0;
        return place;
    }

    /** Notes the result of a read. Returns the oldest place whose condition holds in this read; null if there is none. */
    Place judge(long read, Predicate<Condition> holds) {
        Place next = null;
        for (Group group : groups.values()) {
            if (!holds.test(group.condition)) {
                group.lastFailedRead = read;
                continue;
            }
            group.lastHeldRead = read;
            for (Place place : group.places) {
                if (place.firstRead <= read) {
                    next = next == null || OLDEST_FIRST.compare(place, next) < 0 ? place : next;
                    break;
                }
            }
        }
        return next;
    }

    /** Returns the places for which this read counts. The list is a copy, because a reply may let a session begin its next wait. */
    List<Place> placesOf(long read) {
        return places.stream().filter(place -> place.firstRead <= read).toList();
    }

    List<Waiter> waiters() {
        return places.stream().map(place -> place.waiter).toList();
    }

    /** Whether any waiter has had a chance. Until its first attempt, an older waiter has seen all reads that a younger waiter has seen. */
    boolean hasHadChance() {
        return placesAfterAttempts > 0
                || groups.values().stream()
                        .anyMatch(group -> group.places.first().hasHeld());
    }

    boolean needsValue() {
        return groups.values().stream().anyMatch(group -> group.condition.needsValue());
    }

    boolean isEmpty() {
        return places.isEmpty();
    }
}
