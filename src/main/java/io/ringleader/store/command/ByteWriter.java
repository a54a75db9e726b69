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

    private static final int INITIAL_BYTES = 256;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final int keptBytes;
    private byte[] array;
    private int length;

    public ByteWriter() {
        this(INITIAL_BYTES);
    }

    public ByteWriter(int initialCapacityBytes) {
        this(initialCapacityBytes, KEPT_BYTES);
    }

    private ByteWriter(int initialCapacityBytes, int keptBytes) {
        array = new byte[initialCapacityBytes];
        this.keptBytes = keptBytes;
    }

    /** Returns a writer whose {@link #clear} keeps an array of up to this many bytes. */
    public static ByteWriter keeping(int keptBytes) {
        return new ByteWriter(INITIAL_BYTES, Math.max(INITIAL_BYTES, keptBytes));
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

    /** Forgets the content. Keeps the array, unless it is larger than this writer may keep. */
    public void clear() {
        length = 0;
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
