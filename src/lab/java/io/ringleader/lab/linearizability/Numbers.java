package io.ringleader.lab.linearizability;

/**
 * Parses and writes the numbers of incr and decr. Like memcached, it reads them as C's {@code strtoull} does: white
 * space and one sign may come first, then digits, then the end, a NUL or white space.
 *
 * <p>Ringleader's store does not use this class, but has its own code for the same numbers. With shared code, both
 * would make the same mistakes.
 */
public final class Numbers {
    private Numbers() {}

    /** Returns the unsigned number in the text, or null if memcached would refuse the text. */
    public static Long parse(String text) {
        int at = 0;
        while (at < text.length() && isSpace(text.charAt(at))) {
            at++;
        }
        char sign = at < text.length() ? text.charAt(at) : '+';
        int digits = sign == '-' || sign == '+' ? at + 1 : at;
        int end = digits;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        boolean ended = end >= text.length() || text.charAt(end) == 0 || isSpace(text.charAt(end));
        if (end <= digits || !ended) {
            return null;
        }
        long number;
        try {
            number = Long.parseUnsignedLong(text.substring(digits, end));
        } catch (NumberFormatException tooLarge) {
            return null;
        }
        if (sign != '-') {
            return number;
        }
        // After a minus sign, strtoull negates the number, but returns an unsigned number. For example, -5 becomes
        // 2^64 - 5. memcached refuses the result if it is negative as a signed number.
        return -number < 0 ? null : Long.valueOf(-number);
    }

    static long decrement(long number, long delta) {
        return Long.compareUnsigned(delta, number) > 0 ? 0 : number - delta;
    }

    /** Returns the digits of the number. If there are fewer than {@code minLength} digits, spaces follow them. */
    public static String padded(long number, int minLength) {
        String digits = Long.toUnsignedString(number);
        return digits + " ".repeat(Math.max(0, minLength - digits.length()));
    }

    private static boolean isSpace(char c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }
}
