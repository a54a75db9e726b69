package io.ringleader.store.command;

/** Reads encoded commands or results from an array, one after the other. Checks that it never reads beyond the end. */
public abstract class ByteCursor {
    private final String what;
    public byte[] buffer;
    public int position;
    public int end;
    public int valueOffset;
    public int valueLength;
    /**
     * Converts Unix times to the time of the partition. When the cursor reads a Unix time, it replaces this time in the
     * buffer by the converted time. Null if Unix times stay as they are.
     */
    UnixTimes unixTimes;

    /** @param what a word for error messages, such as "command" */
    public ByteCursor(String what) {
        this.what = what;
    }

    public final void place(byte[] newBuffer, int offset, int length) {
        if (offset < 0 || length < 0 || offset > newBuffer.length - length) {
            throw new IndexOutOfBoundsException("A " + what + " cannot be read from " + length + " bytes at " + offset
                    + " of an array of " + newBuffer.length + " bytes.");
        }
        buffer = newBuffer;
        position = offset;
        end = offset + length;
    }

    /** Drops the reference to the array, so that the garbage collector can free the array. */
    public final void release() {
        buffer = null;
    }

    public final int readInt() {
        need(Integer.BYTES);
        int value = ByteWriter.getInt(buffer, position);
        position += Integer.BYTES;
        return value;
    }

    public final long readLong() {
        need(Long.BYTES);
        long value = ByteWriter.getLong(buffer, position);
        position += Long.BYTES;
        return value;
    }

    /** Reads an exptime: the expiry as a memcached client sends it, see {@link CommandWriter}. */
    final long readExptime() {
        long exptime = readLong();
        if (unixTimes != null) {
            exptime = toPartition(exptime);
            ByteWriter.setLong(buffer, position - Long.BYTES, exptime);
        }
        return exptime;
    }

    /** Called only if there are {@link #unixTimes}. */
    long toPartition(long exptime) {
        return unixTimes.toPartition(exptime);
    }

    /** Reads the length of the value, and then the value. */
    public final void readValue() {
        int length = readInt();
        if (length < 0) {
            throw new MalformedBytesException("A " + what + " has an illegal value length of " + length + " at offset "
                    + (position - Integer.BYTES) + ".");
        }
        need(length);
        valueOffset = position;
        valueLength = length;
        position += length;
    }

    public final void need(int count) {
        if (count > end - position) {
            throw new MalformedBytesException("A " + what + " is cut off at offset " + position + ": it needs " + count
                    + " more bytes, but only " + (end - position) + " follow.");
        }
    }

    public final byte[] buffer() {
        return buffer;
    }

    /** Offset in the buffer at which the next command or result begins. */
    public final int position() {
        return position;
    }

    public final int valueOffset() {
        return valueOffset;
    }

    public final int valueLength() {
        return valueLength;
    }
}
