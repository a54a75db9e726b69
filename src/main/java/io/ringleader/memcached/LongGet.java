package io.ringleader.memcached;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * The keys of a {@code get} whose line is too long for the input buffer. No key is executed before the whole line has
 * arrived. Most clients read only when they have sent the whole line, so the node could not get rid of earlier replies.
 *
 * <p>The keys are kept in small pieces, because a full heap has no room for one large array. In a piece, each key follows
 * one byte with its length, and the length 0 ends the piece.
 */
final class LongGet {
    private static final int PIECE_BYTES = (32 << 10) - 16;

    private final ProtocolLimits limits;
    private final long maxBytes;
    private final ArrayDeque<ByteBuffer> pieces = new ArrayDeque<>();
    /** The key that is arriving. The last key may end with a carriage return. */
    private final ByteBuffer key;

    private long lineBytes;
    private int keys;
    /** The offset of the next key to execute, in the first piece. */
    private int next;
    /** The reply if the get is refused; otherwise null. */
    private byte[] error;

    /** @param roomBytes see {@link RequestHandler#beginLongGet} */
    LongGet(ProtocolLimits limits, long roomBytes, int verbBytes) {
        this.limits = limits;
        maxBytes = Math.max(roomBytes, limits.getLineMaxBytes());
        lineBytes = verbBytes;
        key = ByteBuffer.allocate(limits.keyMaxBytes() + 1);
        error = roomBytes == RequestHandler.BUSY ? Replies.NO_ROOM_FOR_KEYS : null;
    }

    /** Consumes the input up to the newline, which stays in the input. Returns whether the newline has arrived. */
    boolean collect(ByteBuffer in) {
        while (in.hasRemaining() && in.get(in.position()) != '\n') {
            add(in.get());
        }
        if (!in.hasRemaining()) {
            return false;
        }
        if (key.position() > 0 && key.get(key.position() - 1) == '\r') {
            key.position(key.position() - 1);
        }
        add((byte) ' ');
        if (error == null && keys == 0) {
            refuse(Replies.BAD_FORMAT);
        }
        return true;
    }

    private void add(byte each) {
        if (error != null) {
            return;
        }
        if (++lineBytes > maxBytes) {
            refuse(Replies.getTooLong(maxBytes));
        } else if (key.position() > limits.keyMaxBytes()) {
            refuse(Replies.BAD_FORMAT);
        } else if (each != ' ') {
            key.put(each);
        } else if (key.position() > 0) {
            if (pieces.isEmpty() || pieces.getLast().remaining() < key.position() + 2) {
                pieces.add(ByteBuffer.allocate(PIECE_BYTES));
            }
            pieces.getLast().put((byte) key.position()).put(key.flip());
            key.clear();
            keys++;
        }
    }

    private void refuse(byte[] reply) {
        error = reply;
        pieces.clear();
    }

    boolean isRefused() {
        return error != null;
    }

    /** Passes the remaining keys or the error to the handler. Returns whether the handler has accepted everything. */
    boolean dispatch(Request request, RequestHandler handler) {
        if (isRefused()) {
            boolean isAccepted = handler.beginLocal();
            if (isAccepted) {
                handler.reply(error);
            }
            return isAccepted;
        }
        while (keys > 0) {
            int burst = Math.min(keys, limits.keysPerBurst());
            if (!handler.begin(withNextKey(request), burst)) {
                return false;
            }
            for (int i = 0; i < burst; i++) {
                handler.command(withNextKey(request));
                next += 1 + request.keyLength;
            }
            keys -= burst;
        }
        handler.endOfKeys();
        return true;
    }

    private Request withNextKey(Request request) {
        if (pieces.getFirst().get(next) == 0) {
            pieces.removeFirst();
            next = 0;
        }
        request.buffer = pieces.getFirst().array();
        request.base = next;
        request.keyStart = 1;
        request.keyLength = Byte.toUnsignedInt(request.buffer[next]);
        return request;
    }
}
