package io.ringleader.store.command;

/**
 * A fast 64-bit hash of bytes. It combines every eight bytes with the state, multiplies the result by an odd constant,
 * and combines both halves of the 128-bit product (the construction of wyhash). The hashes decide the order of items in
 * snapshots, so the hash of a key must never change. Not cryptographic.
 */
public final class Hash64 {
    public static final long SEED = 0x9E3779B97F4A7C15L;
    private static final long MULTIPLIER = 0xA0761D6478BD642FL;
    private static final long FINAL = 0xE7037ED1A0B428DBL;

    private Hash64() {}

    public static long hash(byte[] bytes, int offset, int length) {
        return hash(SEED, bytes, offset, length);
    }

    /**
     * Continues a hash with the next piece of the data. If the same data is divided into other pieces, its hash is
     * different.
     *
     * @param seed the hash of all previous pieces; {@link #SEED} for the first piece
     */
    public static long hash(long seed, byte[] bytes, int offset, int length) {
        long state = seed ^ (length * MULTIPLIER);
        int at = offset;
        int whole = offset + (length & ~7);
        while (at < whole) {
            state = mix(state ^ ByteWriter.getLong(bytes, at), MULTIPLIER);
            at += Long.BYTES;
        }
        long tail = 0;
        for (int end = offset + length; at < end; at++) {
            tail = (tail << 8) | (bytes[at] & 0xff);
        }
        return mix(mix(state ^ tail, FINAL), MULTIPLIER);
    }

    /** Returns the same hash as for one array in which the large value follows the bytes. */
    public static long hash(long seed, byte[] bytes, int offset, int length, LargeValue large) {
        Stream stream = new Stream();
        stream.state = seed ^ ((length + large.length()) * MULTIPLIER);
        stream.add(bytes, offset, length);
        large.readWith(stream::add);
        return mix(mix(stream.state ^ stream.tail, FINAL), MULTIPLIER);
    }

    /** Combines every eight bytes with the state, even if they are in two arrays. */
    private static final class Stream {
        long state;
        long tail;
        int tailBytes;

        void add(byte[] bytes, int offset, int length) {
            int at = offset;
            int end = offset + length;
            while (tailBytes > 0 && at < end) {
                add(bytes[at++]);
            }
            for (; at <= end - Long.BYTES; at += Long.BYTES) {
                state = mix(state ^ ByteWriter.getLong(bytes, at), MULTIPLIER);
            }
            while (at < end) {
                add(bytes[at++]);
            }
        }

        private void add(byte next) {
            tail = (tail << 8) | (next & 0xff);
            if (++tailBytes == Long.BYTES) {
                state = mix(state ^ tail, MULTIPLIER);
                tail = 0;
                tailBytes = 0;
            }
        }
    }

    private static long mix(long a, long b) {
        return (a * b) ^ Math.multiplyHigh(a, b);
    }
}
