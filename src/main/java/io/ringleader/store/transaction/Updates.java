package io.ringleader.store.transaction;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.LargeValue;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.command.Vote;
import io.ringleader.store.execute.NumericText;
import io.ringleader.store.item.Item;
import java.util.Arrays;

/**
 * Calculates the <em>updates</em> of a transaction: incr, decr, append, prepend and touch. With the vote YES, each update
 * becomes a part that stores the resulting item. So the commit cannot fail, even if the old item expires before it. This class
 * is not thread-safe.
 */
final class Updates {
    /** The values that result from the updates in one partition may take this much, or as much as one item. */
    private static final long RESULTS_MAX_BYTES = 2 << 20;

    private final NumericText numeric = new NumericText();

    static long resultsMaxBytes(int itemMaxBytes) {
        return Math.max(RESULTS_MAX_BYTES, itemMaxBytes);
    }

    /** Returns YES if the update can change this item. Unlike a plain incr or decr, it never wraps around or stops at zero. */
    byte vote(PartReader update, Item old) {
        if (update.op != Op.INCR && update.op != Op.DECR) {
            return Vote.YES;
        }
        if (!numeric.parse(old)) {
            return Vote.NON_NUMERIC;
        }
        if (update.op == Op.DECR) {
            return Long.compareUnsigned(update.delta, numeric.number()) > 0 ? Vote.NO : Vote.YES;
        }
        return Long.compareUnsigned(numeric.number() + update.delta, update.delta) < 0 ? Vote.OVERFLOW : Vote.YES;
    }

    /** Returns the length of the resulting value. The {@link #vote} must be YES. */
    long resultLength(PartReader update, Item old) {
        return switch (update.op) {
            case Op.INCR, Op.DECR -> Math.max(formatResult(update, old), old.valueLength());
            default -> (long) old.valueLength() + update.valueLength();
        };
    }

    /** Appends a part that stores what the plain command would store. The {@link #vote} must be YES. */
    void writeResult(PartReader update, Item old, ByteWriter out) {
        Part part = new Part().begin(update.buffer(), update.keyOffset, update.keyLength);
        if (update.op == Op.TOUCH) {
            old.storeBy(part.renewing(old.attributes(), old.cas()), update.exptime);
        } else {
            boolean isNumber = update.op == Op.INCR || update.op == Op.DECR;
            byte[] value = isNumber ? number(update, old) : joined(update, old);
            part.exactly(isNumber ? old.attributes() : 0, 0)
                    .store(old.clientFlags(), old.expiresAtMillis(), value, 0, value.length);
        }
        part.writeTo(out);
    }

    /** Returns the number of digits. */
    private int formatResult(PartReader update, Item old) {
        numeric.parse(old);
        return numeric.format(update.op == Op.INCR ? numeric.number() + update.delta : numeric.number() - update.delta);
    }

    /** As in memcached, spaces follow a number that is shorter than the old value. */
    private byte[] number(PartReader update, Item old) {
        int digits = formatResult(update, old);
        byte[] value = new byte[Math.max(digits, old.valueLength())];
        Arrays.fill(value, (byte) ' ');
        System.arraycopy(numeric.digits(), NumericText.MAX_DIGITS - digits, value, 0, digits);
        return value;
    }

    private static byte[] joined(PartReader update, Item old) {
        byte[] value = new byte[old.valueLength() + update.valueLength()];
        int oldAt = update.op == Op.APPEND ? 0 : update.valueLength();
        int newAt = update.op == Op.APPEND ? old.valueLength() : 0;
        LargeValue large = old.large();
        if (large == null) {
            System.arraycopy(old.data(), old.valueOffset(), value, oldAt, old.valueLength());
        } else {
            large.copyTo(value, oldAt);
        }
        System.arraycopy(update.buffer(), update.valueOffset(), value, newAt, update.valueLength());
        return value;
    }
}
