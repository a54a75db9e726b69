package io.ringleader.lab.bench;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;

/**
 * The keys and their values. Both are computed from the number of the key, so every thread can check whether a value is
 * right. Immutable; shared by all threads.
 */
final class Contents {
    /** Length of every key: a prefix and the number of the key in decimal digits. */
    static final int KEY_BYTES = 20;

    static final long KEYS_MAX = 1_000_000_000_000L;

    private static final byte[] KEY = "key:0000000000000000".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_PREFIX_BYTES = 4;
    /**
     * Each value is a part of {@link #bytes}, and the key decides at which place its value begins. This is the number
     * of these places.
     */
    private static final int WINDOWS = 1 << 16;

    private final byte[] bytes;
    private final int minBytes;
    private final int maxBytes;

    Contents(int valueMinBytes, int valueMaxBytes) {
        minBytes = valueMinBytes;
        maxBytes = valueMaxBytes;
        bytes = new byte[WINDOWS + valueMaxBytes];
        Random random = new Random(1);
        for (int i = 0; i < bytes.length; i++) {
            // letters, so that people can read the values
            bytes[i] = (byte) ('a' + random.nextInt(26));
        }
    }

    int valueMaxBytes() {
        return maxBytes;
    }

    static void putKey(long key, ByteBuffer out) {
        int at = out.position();
        out.put(KEY);
        long rest = key;
        for (int i = at + KEY_BYTES - 1; rest != 0; i--) {
            out.put(i, (byte) ('0' + rest % 10));
            rest /= 10;
        }
    }

    static boolean isKey(long key, byte[] in, int from, int length) {
        if (length != KEY_BYTES || !Arrays.equals(in, from, from + KEY_PREFIX_BYTES, KEY, 0, KEY_PREFIX_BYTES)) {
            return false;
        }
        long rest = key;
        for (int i = from + KEY_BYTES - 1; i >= from + KEY_PREFIX_BYTES; i--) {
            if (in[i] != '0' + rest % 10) {
                return false;
            }
            rest /= 10;
        }
        return true;
    }

    void putValue(long key, int length, ByteBuffer out) {
        out.put(bytes, window(key), length);
    }

    /** Returns whether this is a value that the generator stores under the key. */
    boolean isValue(long key, byte[] in, int from, int length) {
        int window = window(key);
        return length >= minBytes
                && length <= maxBytes
                && Arrays.equals(in, from, from + length, bytes, window, window + length);
    }

    /**
     * Returns where the value of the key begins in {@link #bytes}. The formula is the finalizer of SplitMix64: even if
     * two keys have neighbouring numbers, their values begin at very different places.
     */
    private static int window(long key) {
        long mixed = (key ^ key >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return (int) (mixed >>> 48);
    }
}
