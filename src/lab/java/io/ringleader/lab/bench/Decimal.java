package io.ringleader.lab.bench;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Reads and writes the numbers and lines of text protocols. Creates no objects, except the text of an error. */
final class Decimal {
    private static final int TEXT_MAX_BYTES = 120;

    private Decimal() {}

    static int digits(int number) {
        int digits = 1;
        for (int rest = number / 10; rest != 0; rest /= 10) {
            digits++;
        }
        return digits;
    }

    static void put(int number, ByteBuffer out) {
        int digits = digits(number);
        int at = out.position();
        int rest = number;
        for (int i = at + digits - 1; i >= at; i--) {
            out.put(i, (byte) ('0' + rest % 10));
            rest /= 10;
        }
        out.position(at + digits);
    }

    /** Returns the number, or -1 if the bytes are not a number. */
    static long parse(byte[] in, int from, int to) {
        if (from >= to || to - from > 18) {
            return -1;
        }
        long number = 0;
        for (int i = from; i < to; i++) {
            int digit = in[i] - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            number = number * 10 + digit;
        }
        return number;
    }

    /** Returns the index after the next newline, or -1 if there is none. */
    static int lineEnd(byte[] in, int from, int to) {
        for (int i = from; i < to; i++) {
            if (in[i] == '\n') {
                return i + 1;
            }
        }
        return -1;
    }

    /** Returns the beginning of an answer as text, for an error message. */
    static String text(byte[] in, int from, int to) {
        int length = Math.min(TEXT_MAX_BYTES, to - from);
        return new String(in, from, length, StandardCharsets.ISO_8859_1).strip();
    }
}
