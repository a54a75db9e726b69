package io.ringleader.lab.linearizability;

import java.util.ArrayList;
import java.util.List;

/**
 * The state of one key at one moment. Immutable.
 *
 * <p><b>Cas ids may be unknown.</b> A change gives the item a new cas id that no client has seen yet. The model knows
 * two things about this id. First, it is above all ids that were seen before ({@link #casFloor}), because ids rise and
 * are never used twice. Second, it is none of the ids with which a comparison failed ({@link Item#notCas}). The first
 * answer that contains the id, or the first comparison that succeeds, reveals the id. After that, all answers with this
 * id must show the same version of the item.
 *
 * <p><b>Times are windows.</b> Nobody knows exactly when an operation took effect, or what the clock of its server
 * showed. So the model stores a time as a {@link Window} from the first to the last possible nanosecond of the history.
 *
 * @param item null if the key has no item
 * @param casFloor every cas id that no client has seen yet is above this number, unsigned
 * @param flush when a {@code flush_all} with a delay will remove the item; {@link Window#NEVER} if no flush is pending
 */
record KeyState(Item item, long casFloor, Window flush) {
    static final KeyState EMPTY = new KeyState(null, 0, Window.NEVER);

    /**
     * A moment that is not known exactly.
     *
     * @param fromNanos the earliest possible time of the moment
     * @param toNanos the latest possible time of the moment
     */
    record Window(long fromNanos, long toNanos) {
        static final Window NEVER = new Window(Long.MAX_VALUE, Long.MAX_VALUE);
        static final Window PAST = new Window(Long.MIN_VALUE, Long.MIN_VALUE);

        boolean isNever() {
            return fromNanos == Long.MAX_VALUE;
        }

        @Override
        public String toString() {
            return isNever() ? "never" : fromNanos / 1000 + " to " + toNanos / 1000 + " us";
        }
    }

    /**
     * @param cas the item's cas id, or null if no client has seen it yet
     * @param notCas ids that are certainly not the item's cas id, in ascending order; empty if a client has seen the
     *     cas id
     * @param stale whether the value is out of date
     * @param taken whether a client has won the right to renew the value
     */
    record Item(
            String value, int clientFlags, Long cas, List<Long> notCas, Window expiry, boolean stale, boolean taken) {

        /** Creates an item whose cas id no client has seen. */
        static Item fresh(String value, int clientFlags, Window expiry, boolean stale, boolean taken) {
            return new Item(value, clientFlags, null, List.of(), expiry, stale, taken);
        }

        Item withExpiry(Window newExpiry) {
            return new Item(value, clientFlags, cas, notCas, newExpiry, stale, taken);
        }

        Item withCas(Long newCas) {
            return new Item(value, clientFlags, newCas, List.of(), expiry, stale, taken);
        }

        Item withMarks(boolean isStale, boolean isTaken) {
            return new Item(value, clientFlags, cas, notCas, expiry, isStale, isTaken);
        }
    }

    KeyState with(Item newItem) {
        return new KeyState(newItem, casFloor, flush);
    }

    KeyState withFlush(Window newFlush) {
        return new KeyState(item, casFloor, newFlush);
    }

    /** Returns whether the item can have this cas id. */
    boolean canHaveCas(long cas) {
        if (item.cas != null) {
            return item.cas == cas;
        }
        return Long.compareUnsigned(cas, casFloor) > 0 && !item.notCas.contains(cas);
    }

    /**
     * Returns this state with the additional knowledge that the item has this cas id. {@link #canHaveCas} must be true.
     */
    KeyState bind(long cas) {
        return item.cas != null ? this : new KeyState(item.withCas(cas), cas, flush);
    }

    /** Returns whether the item can have a cas id other than this one. */
    boolean canHaveOtherCas(long cas) {
        return item.cas == null || item.cas != cas;
    }

    /**
     * Returns this state with the additional knowledge that the item does not have this cas id.
     * {@link #canHaveOtherCas} must be true.
     */
    KeyState exclude(long cas) {
        if (item.cas != null || !canHaveCas(cas)) {
            return this;
        }
        List<Long> not = new ArrayList<>(item.notCas);
        not.add(cas);
        not.sort(Long::compareUnsigned);
        Item next = new Item(item.value, item.clientFlags, null, List.copyOf(not), item.expiry, item.stale, item.taken);
        return with(next);
    }

    /**
     * Returns this state with the additional knowledge that the item's cas id is above {@code cas}. Must be called only
     * if no client has seen the item's cas id yet.
     */
    KeyState raiseFloor(long cas) {
        return Long.compareUnsigned(cas, casFloor) > 0 ? new KeyState(item, cas, flush) : this;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        if (item == null) {
            text.append("no item");
        } else {
            text.append("value ").append(Text.quoted(item.value));
            text.append(item.clientFlags == 0 ? "" : ", flags " + Integer.toUnsignedString(item.clientFlags));
            text.append(", cas ");
            text.append(
                    item.cas == null
                            ? "above " + Long.toUnsignedString(casFloor)
                                    + (item.notCas.isEmpty() ? "" : " but not " + item.notCas)
                            : Long.toUnsignedString(item.cas));
            text.append(item.expiry.isNever() ? "" : ", expires " + item.expiry);
            text.append(item.stale ? ", stale" : "").append(item.taken ? ", taken" : "");
        }
        return text.append(flush.isNever() ? "" : ", flushed " + flush).toString();
    }
}
