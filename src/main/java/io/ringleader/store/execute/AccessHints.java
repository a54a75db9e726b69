package io.ringleader.store.execute;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultBits;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.item.Item;
import java.util.Arrays;

/**
 * What one node knows about earlier accesses to an item, see {@link Item}. If a node must repeat a read, the client
 * gets the hints that the first attempt found. Otherwise the second attempt would report the first attempt as an
 * access.
 *
 * @param hitBefore whether the item had been accessed before
 * @param idleSeconds seconds since the last access, unsigned
 */
public record AccessHints(boolean hitBefore, int idleSeconds) {
    /** @param result a reader that is placed on a NEEDS_LOG or an ITEM */
    public static AccessHints of(ResultReader result) {
        return new AccessHints(result.has(ResultBits.HIT_BEFORE), (int) result.idleSeconds());
    }

    /**
     * Copies the result of a fetch from the bytes [offset, end) and puts these hints into the copy. If the fetch has
     * created the item, the copy is left unchanged, because these hints are about an older item.
     */
    public byte[] putInto(byte[] results, int offset, int end) {
        byte[] copy = Arrays.copyOfRange(results, offset, end);
        if (copy[0] == Result.ITEM && (copy[1] & ResultBits.CREATED) == 0) {
            put(copy, 0, copy[2] & 0xff);
        }
        return copy;
    }

    /** @param at where the ITEM begins */
    void put(byte[] results, int at, int keyLength) {
        int bits = results[at + 1] & ~ResultBits.HIT_BEFORE;
        results[at + 1] = (byte) (hitBefore ? bits | ResultBits.HIT_BEFORE : bits);
        ByteWriter.setInt(results, at + ResultWriter.ITEM_FIXED_BYTES - Integer.BYTES + keyLength, idleSeconds);
    }
}
