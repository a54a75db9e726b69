package io.ringleader.memcached;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntSupplier;

/**
 * Gives bytes to a reader as a connection does. The bytes arrive in pieces. The reader gets bytes that it did not
 * consume again, in another array and with more bytes after them. After each call, checks the number of bytes that the
 * reader says it needs.
 */
final class Wire {
    private static final int OFFSET = 7;

    private final Protocol protocol;
    private final RecordingHandler handler;
    private final ProtocolLimits limits;
    /**
     * If true, the reader is called only when all bytes that it needs have arrived. If false, it is called after every
     * piece.
     */
    private final boolean patient;

    private byte[] pending = new byte[0];
    private int needed;

    Wire(ProtocolLimits limits, RecordingHandler handler, boolean patient) {
        this(limits, new TextProtocol(limits), handler, patient);
    }

    Wire(ProtocolLimits limits, Protocol protocol, RecordingHandler handler, boolean patient) {
        this.limits = limits;
        this.protocol = protocol;
        this.handler = handler;
        this.patient = patient;
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    int needed() {
        return needed;
    }

    int pendingBytes() {
        return pending.length;
    }

    void feed(byte[] source, int from, int to) {
        byte[] joined = new byte[pending.length + to - from];
        System.arraycopy(pending, 0, joined, 0, pending.length);
        System.arraycopy(source, from, joined, pending.length, to - from);
        pending = joined;
        if (patient && pending.length < needed) {
            return;
        }
        look();
    }

    void feed(String text) {
        feed(bytes(text), 0, text.length());
    }

    /** Feeds all bytes, and then presents the pending bytes again until the handler accepts no more. */
    void feedInPieces(byte[] input, IntSupplier pieceBytes) {
        for (int from = 0, to; from < input.length; from = to) {
            to = Math.min(input.length, from + pieceBytes.getAsInt());
            feed(input, from, to);
        }
        int refusals;
        do {
            refusals = handler.refusals;
            look();
        } while (handler.refusals > refusals);
    }

    private void look() {
        byte[] array = new byte[OFFSET + pending.length + 3];
        System.arraycopy(pending, 0, array, OFFSET, pending.length);
        ByteBuffer in = ByteBuffer.wrap(array, 3, array.length - 3).slice();
        in.position(OFFSET - 3).limit(OFFSET - 3 + pending.length);
        int refusals = handler.refusals;
        int calls = handler.calls.size();
        needed = protocol.consume(in, handler);
        handler.requireNothingAnnounced();
        byte[] rest = new byte[in.remaining()];
        in.get(rest);
        check(rest.length, handler.refusals > refusals, handler.calls.size() > calls);
        pending = rest;
    }

    private void check(int remaining, boolean refused, boolean called) {
        if (called && remaining == pending.length && !handler.calls.getLast().equals("close")) {
            throw new IllegalStateException("Something was called, but nothing consumed: " + handler.calls);
        }
        boolean waitsForBytes = !refused && remaining > 0;
        if (waitsForBytes ? needed <= remaining || needed > limits.requestMaxBytes() : needed != 0) {
            throw new IllegalStateException("The reader left " + remaining + " bytes "
                    + (refused ? "refused" : "unread") + " and says that it needs " + needed + ", with a limit of "
                    + limits.requestMaxBytes() + ".");
        }
    }
}
