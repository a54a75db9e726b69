package io.ringleader.store.execute;

import io.ringleader.store.command.LargeValue;
import io.ringleader.store.item.Item;

/**
 * Reads the number in an item's value for incr and decr. Like memcached, it follows the rules of C's {@code strtoull}.
 * White space and one sign may precede the digits. The number ends at the end of the value, at a NUL or at white space,
 * and anything may follow after that. For example, the value " +12 apples" is the number 12.
 *
 * <p>The number must be below 2^64. A minus sign negates it modulo 2^64, so -1 becomes 2^64 - 1. Like memcached, this
 * class refuses a number with a minus sign if the result is 2^63 or more. So -1 is refused and -0 is accepted.
 *
 * <p>This object keeps the last number and its digits, so that nothing is allocated. This class is not thread-safe.
 */
public final class NumericText {
    /** Digits of the largest unsigned 64-bit number. */
    public static final int MAX_DIGITS = 20;

    private static final long MAX_TENTH = Long.divideUnsigned(-1L, 10);

    private final byte[] digits = new byte[MAX_DIGITS];
    private long number;
    /** Whether the last text has ended within its number or the white space before it. */
    private boolean reachedEnd;

    /** Returns whether the value contains a legal number. If so, {@link #number()} returns this number. */
    public boolean parse(Item item) {
        LargeValue large = item.large();
        if (large == null) {
            return parse(item.data(), item.valueOffset(), item.valueLength());
        }
        boolean isLegal = parse(large.firstPiece(), 0, LargeValue.PIECE_BYTES);
        if (!reachedEnd) {
            return isLegal;
        }
        byte[] whole = new byte[large.length()]; // the value begins with thousands of spaces or zeros
        large.copyTo(whole, 0);
        return parse(whole, 0, whole.length);
    }

    public boolean parse(byte[] text, int offset, int length) {
        reachedEnd = false;
        int at = offset;
        int end = offset + length;
        while (at < end && isSpace(text[at])) {
            at++;
        }
        boolean negative = at < end && text[at] == '-';
        if (negative || (at < end && text[at] == '+')) {
            at++;
        }
        int firstDigit = at;
        long parsed = 0;
        for (; at < end && text[at] >= '0' && text[at] <= '9'; at++) {
            int digit = text[at] - '0';
            boolean fits =
                    Long.compareUnsigned(parsed, MAX_TENTH) <= 0 && Long.compareUnsigned(parsed * 10, -1L - digit) <= 0;
            if (!fits) {
                return false;
            }
            parsed = parsed * 10 + digit;
        }
        reachedEnd = at == end;
        boolean ended = reachedEnd || text[at] == 0 || isSpace(text[at]);
        if (at == firstDigit || !ended || (negative && -parsed < 0)) {
            return false;
        }
        number = negative ? -parsed : parsed;
        return true;
    }

    /** The number that was parsed last, unsigned. */
    public long number() {
        return number;
    }

    /** Writes an unsigned number to the end of {@link #digits()} and returns how many digits it has. */
    public int format(long unsigned) {
        long rest = unsigned;
        int at = MAX_DIGITS;
        do {
            long tenth = Long.divideUnsigned(rest, 10);
            digits[--at] = (byte) ('0' + (rest - tenth * 10));
            rest = tenth;
        } while (rest != 0);
        return MAX_DIGITS - at;
    }

    public byte[] digits() {
        return digits;
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || (b >= '\t' && b <= '\r');
    }
}
