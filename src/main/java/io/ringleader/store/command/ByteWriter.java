package io.ringleader.store.command;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A byte array that grows while it is written. Numbers are big-endian. Call {@link #clear()} to use the same writer
 * again: once its array is large enough, it rarely allocates anything. This class is not thread-safe.
 */
public final class ByteWriter {
    /** The largest array that every JVM can allocate. */
    public static final int MAX_LENGTH_BYTES = Integer.MAX_VALUE - 8;

    /**
     * The largest array that {@link #clear} keeps, unless {@link #keeping} has set another size. Suppose each of many
     * writers once had to take a value of 64 MiB. Without this limit, they would keep this memory for as long as the
     * process runs.
     */
    static final int KEPT_BYTES = 256 << 10;

    /** A {@linkplain #gathering gathering} writer copies only shorter values. */
    public static final int LONG_VALUE_BYTES = 16 << 10;

    private static final int INITIAL_BYTES = 256;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** Receives the content of a writer in pieces. A piece is valid only during the call. */
    public interface Sink {
        void write(byte[] source, int offset, int count);
    }

    /** A value that stays in its own array. It belongs before the byte {@code at} of the writer's array. */
    private record LongValue(int at, byte[] source, int offset, int count) {}

    private final int keptBytes;
    private final boolean isGathering;
    private byte[] array;
    private int length;

    /** Null unless this writer refers to a value. */
    private LongValue longValue;

    public ByteWriter() {
        this(INITIAL_BYTES);
    }

    public ByteWriter(int initialCapacityBytes) {
        this(initialCapacityBytes, KEPT_BYTES, false);
    }

    private ByteWriter(int initialCapacityBytes, int keptBytes, boolean isGathering) {
        array = new byte[initialCapacityBytes];
        this.keptBytes = keptBytes;
        this.isGathering = isGathering;
    }

    /** Returns a writer whose {@link #clear} keeps an array of up to this many bytes. */
    public static ByteWriter keeping(int keptBytes) {
        return new ByteWriter(INITIAL_BYTES, Math.max(INITIAL_BYTES, keptBytes), false);
    }

    /**
     * Returns a writer for a gathering write: {@link #putValue} does not copy the first long value. Only {@link #writeTo} and
     * {@link #totalLength} include this value.
     */
    public static ByteWriter gathering() {
        return new ByteWriter(INITIAL_BYTES, 4 * LONG_VALUE_BYTES, true);
    }

    public static int getInt(byte[] array, int at) {
        return (int) INT.get(array, at);
    }

    public static long getLong(byte[] array, int at) {
        return (long) LONG.get(array, at);
    }

    public static void setInt(byte[] array, int at, int value) {
        INT.set(array, at, value);
    }

    public static void setLong(byte[] array, int at, long value) {
        LONG.set(array, at, value);
    }

    /** Appends the low 8 bits of {@code value}. */
    public void putByte(int value) {
        reserve(Byte.BYTES);
        array[length++] = (byte) value;
    }

    public void putInt(int value) {
        reserve(Integer.BYTES);
        INT.set(array, length, value);
        length += Integer.BYTES;
    }

    public void putLong(long value) {
        reserve(Long.BYTES);
        LONG.set(array, length, value);
        length += Long.BYTES;
    }

    public void putBytes(byte[] source, int offset, int count) {
        reserve(count);
        System.arraycopy(source, offset, array, length, count);
        length += count;
    }

    /** Appends bytes that may be long. They must not change until the writer is cleared, see {@link #gathering}. */
    public void putValue(byte[] source, int offset, int count) {
        if (count >= LONG_VALUE_BYTES && isGathering && longValue == null) {
            longValue = new LongValue(length, source, offset, count);
        } else {
            putBytes(source, offset, count);
        }
    }

    public void putBytes(LargeValue value) {
        reserve(value.length());
        value.copyTo(array, length);
        length += value.length();
    }

    /**
     * Returns the array itself, not a copy. Only its first {@link #length()} bytes are valid, and only until the next
     * write.
     */
    public byte[] array() {
        return array;
    }

    public int length() {
        return length;
    }

    public int totalLength() {
        return longValue == null ? length : length + longValue.count;
    }

    /** Passes the content to the sink, without the first bytes of the array. */
    public void writeTo(Sink sink, int skippedBytes) {
        int from = skippedBytes;
        if (longValue != null) {
            sink.write(array, from, longValue.at - from);
            sink.write(longValue.source, longValue.offset, longValue.count);
            from = longValue.at;
        }
        sink.write(array, from, length - from);
    }

    /** Forgets the content. Keeps the array, unless it is larger than this writer may keep. */
    public void clear() {
        length = 0;
        longValue = null;
        if (array.length > keptBytes) {
            array = new byte[INITIAL_BYTES];
        }
    }

    /** Drops everything written after the first {@code newLength} bytes. */
    public void truncate(int newLength) {
        if (newLength < 0 || newLength > length) {
            throw new IllegalArgumentException("Cannot cut a writer of " + length + " bytes to " + newLength + ".");
        }
        length = newLength;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(array, length);
    }

    /** Returns the content, and clears this writer. Makes no copy if the content fills an array that is not kept. */
    public byte[] take() {
        byte[] content = length == array.length && length > keptBytes ? array : toByteArray();
        clear();
        return content;
    }

    private void reserve(int count) {
        if (count > array.length - length) {
            grow(count);
        }
    }

    private void grow(int count) {
        long needed = (long) length + count;
        if (needed > MAX_LENGTH_BYTES) {
            throw new IllegalStateException("A writer of " + length + " bytes cannot take " + count
                    + " more: the limit is " + MAX_LENGTH_BYTES + ".");
        }
        long doubled = Math.max(16L, 2L * array.length);
        array = Arrays.copyOf(array, (int) Math.min(MAX_LENGTH_BYTES, Math.max(needed, doubled)));
    }
}
