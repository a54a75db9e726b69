package io.ringleader.store.transaction;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.command.Vote;
import io.ringleader.store.execute.StoreCounters;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.Items;

/** Finds a participant's vote: compares the parts of a transaction with the items and the limits. This class is not thread-safe. */
final class Conditions {
    static final int NO_PART = -1;

    /** Knows which keys a transaction cannot lock now. */
    interface Obstacles {
        /** @param visible whether the key has an item. It matters only if the part does not change the key */
        boolean isTaken(PartReader part, boolean visible);
    }

    private final Items items;
    private final StoreCounters counters;
    private final PreparedLimit prepared;
    private final PartReader parts = new PartReader();
    private final Updates updates = new Updates();

    // The limits that the leader has stamped on the present batch
    long partitionMaxBytes;
    int itemMaxBytes;

    /** Index of the part that has caused the last vote; {@link #NO_PART} if there is none. */
    int decisivePart;
    /** By how many bytes the items may grow if the transaction with the last vote YES commits. */
    long growthBytes;
    /** After the vote YES: the parts with the results of their {@link Updates}; null if they have no update. */
    byte[] resolved;

    Conditions(Items items, StoreCounters counters, PreparedLimit prepared) {
        this.items = items;
        this.counters = counters;
        this.prepared = prepared;
    }

    /** See {@code PartitionStore.release}. */
    void release() {
        parts.release();
        resolved = null;
    }

    /**
     * Returns the vote on these parts. It is {@link Vote#WAITING} if a key is taken, and no other key refuses the transaction.
     *
     * @param isAlone whether this is the only participant, which commits at once and keeps no parts
     */
    byte vote(byte[] buffer, int from, int end, boolean isAlone, Obstacles obstacles) {
        decisivePart = NO_PART;
        resolved = null;
        byte vote = voteOnName(buffer, from, end, obstacles);
        if (vote != Vote.YES) {
            return vote;
        }
        // Check all parts, even if a key is taken. If a condition of a later part does not hold, the vote becomes
        // NO, and the transaction need not wait.
        vote = prepared.admits(end - from) ? Vote.YES : Vote.BUSY;
        boolean tooLarge = false;
        boolean hasUpdates = false;
        long resultBytes = 0;
        parts.reset(buffer, from, end - from);
        for (int part = 0; parts.next(); part++) {
            Item item = parts.has(Part.CONDITIONS) || !parts.changes() ? visible(parts) : null;
            if (obstacles.isTaken(parts, item != null)) {
                decisivePart = part;
                vote = Vote.WAITING;
            } else if (!holds(parts, item)) {
                decisivePart = part;
                return Vote.NO;
            } else if (parts.has(Part.UPDATE)) {
                if (resultBytes + item.valueLength() > Updates.resultsMaxBytes(itemMaxBytes)) {
                    return refuseAsTooLarge(); // at once, because each further value could take long to parse
                }
                byte onUpdate = updates.vote(parts, item);
                if (onUpdate != Vote.YES) {
                    decisivePart = part;
                    return onUpdate;
                }
                long length = updates.resultLength(parts, item);
                tooLarge |= length > Math.max(itemMaxBytes, item.valueLength());
                resultBytes += length;
                hasUpdates = true;
            }
            tooLarge |= parts.valueLength() > itemMaxBytes;
        }
        if (vote != Vote.YES) {
            return vote;
        }
        if (tooLarge || resultBytes > Updates.resultsMaxBytes(itemMaxBytes)) {
            return refuseAsTooLarge();
        }
        if (!hasUpdates) {
            return voteOnRoom(growth(buffer, from, end, false));
        }
        resolved = withResults(buffer, from, end);
        // No budget of a gateway has counted these copies. Suppose a tiny request touches a large item in each
        // partition.
        return voteOnRoom(growth(resolved, 0, resolved.length, !isAlone && resultBytes > prepared.limitBytes()));
    }

    private byte refuseAsTooLarge() {
        counters.count(Counter.TOO_LARGE);
        return Vote.TOO_LARGE;
    }

    private byte[] withResults(byte[] buffer, int from, int end) {
        ByteWriter out = new ByteWriter();
        parts.reset(buffer, from, end - from);
        for (int at = from; parts.next(); at = parts.position()) {
            if (parts.has(Part.UPDATE)) {
                updates.writeResult(parts, visible(parts), out);
            } else {
                out.putBytes(buffer, at, parts.position() - at);
            }
        }
        return out.toByteArray();
    }

    private byte voteOnRoom(long bytes) {
        growthBytes = bytes;
        if (!items.makeRoomFor(growthBytes, partitionMaxBytes)) {
            counters.countIf(!items.awaitsRoom(), Counter.OUT_OF_MEMORY);
            return items.awaitsRoom() ? Vote.BUSY : Vote.OUT_OF_MEMORY;
        }
        return Vote.YES;
    }

    /**
     * Checks whether the name of the transaction is used already, see {@link Part#ONCE}. This check comes before all
     * other conditions: if the transaction was committed before, its own changes may have made these conditions false.
     */
    private byte voteOnName(byte[] buffer, int from, int end, Obstacles obstacles) {
        parts.reset(buffer, from, end - from);
        for (int part = 0; parts.next(); part++) {
            if (parts.has(Part.ONCE)) {
                Item item = visible(parts);
                if (obstacles.isTaken(parts, item != null)) {
                    decisivePart = part;
                    return Vote.WAITING;
                }
                if (item != null) {
                    decisivePart = part;
                    return item.isDone() ? Vote.DONE : Vote.NO;
                }
            }
        }
        return Vote.YES;
    }

    private static boolean holds(PartReader parts, Item item) {
        if (item == null) {
            return !parts.has(Part.NEEDS_ITEM);
        }
        return !parts.has(Part.ABSENT)
                && (!parts.has(Part.CAS) || parts.cas == item.cas())
                && (!parts.has(Part.SAME) || parts.digest == item.digest());
    }

    Item visible(PartReader part) {
        return items.visible(part.buffer(), part.keyOffset, part.keyLength);
    }

    /**
     * Returns by how many bytes the items may grow at most when the transaction commits. If there is room for all new
     * items, this is their total size. Otherwise this method subtracts the sizes of the old items that the new items
     * replace.
     *
     * @param needsRoomForCopies whether the new items need room beside the old items in any case
     */
    private long growth(byte[] buffer, int from, int end, boolean needsRoomForCopies) {
        long mostBytes = 0;
        parts.reset(buffer, from, end - from);
        while (parts.next()) {
            mostBytes += parts.has(Part.STORE) ? Item.sizeBytes(parts.keyLength, parts.valueLength()) : 0;
        }
        if (needsRoomForCopies || items.isRoomFor(mostBytes, partitionMaxBytes)) {
            return mostBytes;
        }
        long growth = 0;
        parts.reset(buffer, from, end - from);
        while (parts.next()) {
            if (parts.has(Part.STORE)) {
                Item old = visible(parts);
                growth += Math.max(
                        0, Item.sizeBytes(parts.keyLength, parts.valueLength()) - (old == null ? 0 : old.sizeBytes()));
            }
        }
        return growth;
    }

    /** A lock does not keep an item from expiring. */
    boolean holdsUnlessGone(PartReader part) {
        return visible(part) == null || holds(part, visible(part));
    }
}
