package io.ringleader.raft;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Collects bytes in an array that grows. */
final class ArrayOutput implements MessageCodec.Output {
    private ByteBuffer buffer = ByteBuffer.allocate(128);

    @Override
    public void putByte(int value) {
        reserve(Byte.BYTES).put((byte) value);
    }

    @Override
    public void putInt(int value) {
        reserve(Integer.BYTES).putInt(value);
    }

    @Override
    public void putLong(long value) {
        reserve(Long.BYTES).putLong(value);
    }

    @Override
    public void putBytes(byte[] bytes, int offset, int length) {
        reserve(length).put(bytes, offset, length);
    }

    byte[] toByteArray() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    private ByteBuffer reserve(int bytes) {
        if (buffer.remaining() < bytes) {
            int capacity = Math.max(Math.addExact(buffer.position(), bytes), 2 * buffer.capacity());
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
        return buffer;
    }
}
