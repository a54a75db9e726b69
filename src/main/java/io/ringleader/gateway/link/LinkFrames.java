package io.ringleader.gateway.link;

import io.ringleader.loop.Clock;
import io.ringleader.net.Connection;
import io.ringleader.store.command.ByteWriter;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * One end of a link: writes and reads frames, and measures the silence of the other end. A frame is
 * {@code u32 length | u32 CRC-32C | one message}, and an empty frame is a ping.
 */
public final class LinkFrames {
    /** Both ends send a ping at this interval. They count silence in ticks, so their own pauses do not count. */
    public static final long TICK_NANOS = 100 * Clock.NANOS_PER_MILLI;

    /** A node claims memory before it reads a longer message. */
    public static final int SHORT_BYTES = 8 << 10;

    private static final int HEADER_BYTES = 8;
    private static final byte[] PING = new byte[HEADER_BYTES];
    private static final int SILENT_TICKS_MIN = 4;

    public interface Receiver {
        /** Makes room for a message of this length, which may be negative. Returns false to leave the frame in the input. */
        boolean admit(int length);

        /** The buffer is valid only during the call. */
        void onMessage(ByteBuffer message);

        void onDamage();
    }

    private final Connection connection;
    private final ByteWriter scratch;
    private final FrameBuffers buffers;
    private final CRC32C crc = new CRC32C();

    /** The message of which only a part has arrived; otherwise null. A client's input buffer has no room for a batch. */
    private ByteBuffer arriving;

    /** How many ticks have passed since the message {@link #arriving} began to arrive. */
    private int arrivingTicks;

    private int announcedCrc;
    private int silentTicks;
    private long writtenBytes;

    /** All links of a loop share the writer and the buffers. */
    public LinkFrames(Connection connection, ByteWriter scratch, FrameBuffers buffers) {
        this.connection = connection;
        this.scratch = scratch;
        this.buffers = buffers;
    }

    public void send(LinkMessage message) {
        scratch.putLong(0);
        LinkCodec.write(scratch, message);
        crc.reset();
        scratch.writeTo(crc::update, HEADER_BYTES);
        ByteWriter.setInt(scratch.array(), 0, scratch.totalLength() - HEADER_BYTES);
        ByteWriter.setInt(scratch.array(), Integer.BYTES, (int) crc.getValue());
        scratch.writeTo(connection::write, 0);
        writtenBytes += scratch.totalLength();
        scratch.clear();
    }

    /** Passes all complete messages to the receiver. Returns how many bytes it needs to continue; 0 if any will do. */
    public int read(ByteBuffer in, Receiver receiver) {
        forgetSilence();
        while (in.hasRemaining()) {
            if (arriving != null) {
                collect(in, receiver);
                continue;
            }
            if (in.remaining() < HEADER_BYTES) {
                return HEADER_BYTES;
            }
            int length = in.getInt(in.position());
            if (!receiver.admit(length)) {
                return 0;
            }
            announcedCrc = (int) in.getLong();
            if (length > in.remaining()) {
                arriving = buffers.take(length);
                arrivingTicks = 0;
            } else if (length > 0) {
                deliver(take(in, length), receiver);
            }
        }
        return 0;
    }

    private void collect(ByteBuffer in, Receiver receiver) {
        ByteBuffer message = arriving.put(take(in, Math.min(in.remaining(), arriving.remaining())));
        if (!message.hasRemaining()) {
            arriving = null;
            deliver(message.flip(), receiver);
            buffers.giveBack(message);
        }
    }

    private static ByteBuffer take(ByteBuffer in, int length) {
        in.position(in.position() + length);
        return in.slice(in.position() - length, length);
    }

    private void deliver(ByteBuffer message, Receiver receiver) {
        if (crcOf(message) == announcedCrc) {
            receiver.onMessage(message.rewind());
        } else {
            receiver.onDamage();
        }
    }

    private int crcOf(ByteBuffer message) {
        crc.reset();
        crc.update(message);
        return (int) crc.getValue();
    }

    /** Returns how much of a long message has arrived. */
    public int arrivedBytes() {
        return arriving == null ? 0 : arriving.position();
    }

    /** Returns whether one message has been arriving for at least the time between two ticks. */
    public boolean isArrivingSlowly() {
        return arriving != null && arrivingTicks > 1;
    }

    /** Returns about how much output the other end has taken. */
    public long takenBytes() {
        return writtenBytes - connection.pendingOutputBytes();
    }

    // ---- silence

    public void tick() {
        silentTicks++;
        arrivingTicks++;
        if (connection.pendingOutputBytes() == 0) {
            connection.write(PING, 0, PING.length);
        }
    }

    public void forgetSilence() {
        silentTicks = 0;
    }

    /** Returns whether the other end has probably failed: after 400 ms with the default timeouts, as between nodes. */
    public boolean isSilent(long electionMaxMillis) {
        return silentTicks > silentTicksMax(electionMaxMillis);
    }

    /** Returns whether the link must be closed. */
    public boolean isDead(long electionMaxMillis) {
        return silentTicks >= 4 * silentTicksMax(electionMaxMillis);
    }

    private static long silentTicksMax(long electionMaxMillis) {
        return Math.max(SILENT_TICKS_MIN, electionMaxMillis * 2 / 5 * Clock.NANOS_PER_MILLI / TICK_NANOS);
    }
}
