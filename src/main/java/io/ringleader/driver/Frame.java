package io.ringleader.driver;

import io.ringleader.raft.Message;
import io.ringleader.raft.MessageCodec;
import io.ringleader.raft.ReplicaStatus;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** What replicas send each other. The first byte of a frame is its kind. */
sealed interface Frame {
    int RAFT = 1;
    int PROBE = 2;
    int STATUS = 3;

    long to();

    byte[] encode();

    record OfRaft(Message message) implements Frame {
        @Override
        public long to() {
            return message.to();
        }

        @Override
        public byte[] encode() {
            byte[] bytes = MessageCodec.encode(message);
            return ByteBuffer.allocate(1 + bytes.length)
                    .put((byte) RAFT)
                    .put(bytes)
                    .array();
        }
    }

    /** The leader asks a new replica for its {@link Status}. */
    record Probe(long from, long to) implements Frame {
        @Override
        public byte[] encode() {
            return ByteBuffer.allocate(17)
                    .put((byte) PROBE)
                    .putLong(from)
                    .putLong(to)
                    .array();
        }
    }

    record Status(long to, ReplicaStatus status) implements Frame {
        @Override
        public byte[] encode() {
            ByteBuffer out = ByteBuffer.allocate(42).put((byte) STATUS).putLong(to);
            out.putLong(status.server()).putLong(status.term()).put((byte) (status.voter() ? 1 : 0));
            return out.putLong(status.configurationTerm())
                    .putLong(status.configurationIndex())
                    .array();
        }
    }

    /** Throws {@link IllegalArgumentException} if the bytes are no frame. */
    static Frame decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            return switch (in.get()) {
                case RAFT -> new OfRaft(MessageCodec.decode(Arrays.copyOfRange(bytes, 1, bytes.length)));
                case PROBE -> new Probe(in.getLong(), in.getLong());
                case STATUS ->
                    new Status(
                            in.getLong(),
                            new ReplicaStatus(in.getLong(), in.getLong(), in.get() == 1, in.getLong(), in.getLong()));
                default -> throw new IllegalArgumentException("A frame has the unknown kind " + bytes[0] + ".");
            };
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("A frame ends after only " + bytes.length + " bytes.", e);
        }
    }
}
