package io.ringleader.memcached;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.UnixTimes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads the binary protocol. If a packet is incomplete, this class reads its header again when more bytes have come.
 * This is cheap, and the class need not remember the packet between two calls. The calls to the handler depend only on
 * the bytes, not on how the network splits them.
 *
 * <p>If a request is not allowed, for example because its key is too long, the client gets an error, and the body of
 * the request is dropped. If the lengths in a header contradict each other or are absurd, the beginning of the next
 * request is unknown, so the connection is closed after the reply. The connection is also closed if a client that has
 * not logged in yet sends any command other than a login or {@code version}.
 */
final class BinaryProtocol implements Protocol {
    /** Longest body, as in memcached. A longer body is considered an error of the client. */
    private static final long BODY_MAX_BYTES = 1L << 30;

    /** If the item is missing, an incr or decr with this exptime does not create it. For other commands, it is a date. */
    private static final long MAKE_NOTHING_EXPTIME = 0xffff_ffffL;

    private enum State {
        /** At the start of a packet. */
        PACKET,
        /** Dropping the body of a refused request. {@code swallowBytes} bytes of the body must still be dropped. */
        SWALLOW,
        /** The client has sent quit. The reply, if any, was written, and the connection will be closed. */
        QUIT,
        /**
         * The connection will be closed, because the input is not valid or the client has not logged in. The field
         * {@code closeReason} says what is wrong.
         */
        BROKEN,
        CLOSED
    }

    private final ProtocolLimits limits;
    /** Null if clients need not log in. */
    private final SaslLogin login;

    private final Request request = new Request();
    private final ItemCommand itemCommand = new ItemCommand();
    private State state = State.PACKET;
    private long swallowBytes;
    private String closeReason = "";
    private int neededBytes;
    /** Whether the request that waits for its value is refused, see {@link #refuseValue}. */
    private boolean hasNoRoom;

    BinaryProtocol(ProtocolLimits limits, Optional<Credentials> credentials) {
        this.limits = limits;
        login = credentials.map(SaslLogin::new).orElse(null);
    }

    @Override
    public int consume(ByteBuffer in, RequestHandler handler) {
        neededBytes = 0;
        boolean gettingOn = true;
        while (gettingOn) {
            gettingOn = switch (state) {
                case PACKET -> readPacket(in, handler);
                case SWALLOW -> swallow(in);
                case QUIT -> end(handler);
                case BROKEN -> close(handler);
                case CLOSED -> discard(in);
            };
        }
        // Drop the reference to the input buffer, so that an idle connection does not keep a large buffer in memory.
        request.buffer = Words.NO_BYTES;
        return neededBytes;
    }

    private boolean readPacket(ByteBuffer in, RequestHandler handler) {
        if (!in.hasRemaining()) {
            return false;
        }
        int at = in.position();
        if (in.get(at) != BinaryPacket.REQUEST) {
            return breakOff("A packet begins with the byte " + (in.get(at) & 0xff) + ", a request begins with 128.");
        }
        if (in.remaining() < BinaryPacket.HEADER_BYTES) {
            return await(BinaryPacket.HEADER_BYTES);
        }
        int code = in.get(at + BinaryPacket.OPCODE_AT) & 0xff;
        int keyBytes = in.getShort(at + BinaryPacket.KEY_LENGTH_AT) & 0xffff;
        int extrasBytes = in.get(at + BinaryPacket.EXTRAS_LENGTH_AT) & 0xff;
        long bodyBytes = Integer.toUnsignedLong(in.getInt(at + BinaryPacket.BODY_LENGTH_AT));
        long valueBytes = bodyBytes - keyBytes - extrasBytes;
        if (valueBytes < 0) {
            return refuseAndKeepAByte(in, handler, BinaryStatus.UNKNOWN_COMMAND)
                    && breakOff("A packet has a body of " + bodyBytes + " bytes with " + extrasBytes
                            + " bytes of extras and " + keyBytes + " bytes of key in it.");
        }
        if (bodyBytes > BODY_MAX_BYTES) {
            return refuseAndKeepAByte(in, handler, BinaryStatus.INVALID)
                    && breakOff("A packet has a body of " + bodyBytes + " bytes.");
        }
        Opcode opcode = Opcode.of(code);
        if (login != null && !login.allows(opcode)) {
            return refuseAndKeepAByte(in, handler, BinaryStatus.AUTH_FAILURE)
                    && breakOff("A client that has not logged in sent a request with the opcode " + code + ".");
        }
        BinaryStatus refusal = refusal(opcode, keyBytes, extrasBytes, valueBytes);
        if (refusal == BinaryStatus.TOO_LARGE && opcode.operation() == Operation.SET && limits.mayRemoveIfRefused()) {
            return removeInstead(opcode, in, keyBytes, extrasBytes, valueBytes, handler);
        }
        if (refusal != BinaryStatus.OK) {
            return refuse(in, handler, refusal, bodyBytes);
        }
        if (hasNoRoom) {
            hasNoRoom = !refuse(in, handler, BinaryStatus.BUSY, bodyBytes);
            return !hasNoRoom;
        }
        int packetBytes = BinaryPacket.HEADER_BYTES + (int) bodyBytes;
        if (in.remaining() < packetBytes) {
            return await(packetBytes);
        }
        return opcode.operation() == null
                ? serveHere(opcode, in, keyBytes, packetBytes, handler)
                : command(opcode, in, keyBytes, extrasBytes, packetBytes, handler);
    }

    @Override
    public boolean refuseValue() {
        hasNoRoom = neededBytes > BinaryPacket.HEADER_BYTES;
        return hasNoRoom;
    }

    /**
     * Checks the header of a request, in the same order as memcached. Returns why the request is refused, or
     * {@link BinaryStatus#OK} if it is not refused.
     */
    private BinaryStatus refusal(Opcode opcode, int keyBytes, int extrasBytes, long valueBytes) {
        if (keyBytes > limits.keyMaxBytes()) {
            return BinaryStatus.INVALID;
        }
        if (opcode == null) {
            return BinaryStatus.UNKNOWN_COMMAND;
        }
        if (!opcode.accepts(extrasBytes, keyBytes, valueBytes)) {
            return BinaryStatus.INVALID;
        }
        if (opcode.isSasl()) {
            // memcached gives this reply when authentication is off.
            return login == null ? BinaryStatus.UNKNOWN_COMMAND : SaslLogin.refusal(keyBytes, valueBytes);
        }
        if (opcode.operation() == Operation.FLUSH_ALL && limits.refusesFlushAll()) {
            return BinaryStatus.AUTH_FAILURE; // as in memcached
        }
        return valueBytes > limits.itemMaxBytes() ? BinaryStatus.TOO_LARGE : BinaryStatus.OK;
    }

    /** Answers with an error, even if the request is quiet. */
    private boolean refuse(ByteBuffer in, RequestHandler handler, BinaryStatus status, long bodyBytes) {
        if (!handler.beginLocal()) {
            return false;
        }
        ByteWriter out = new ByteWriter();
        int at = in.position();
        status.write(in.get(at + BinaryPacket.OPCODE_AT) & 0xff, in.getInt(at + BinaryPacket.OPAQUE_AT), out);
        in.position(at + BinaryPacket.HEADER_BYTES);
        swallowBytes = bodyBytes;
        state = State.SWALLOW;
        if (status == BinaryStatus.TOO_LARGE) {
            handler.tooLarge();
        }
        handler.reply(out.toByteArray());
        return true;
    }

    /**
     * Refuses a request after which the connection must be closed, but leaves the last byte of the header in the input.
     * Suppose the handler cannot close the connection yet. Then the next call of {@link #consume} must close it, and
     * there is a next call only if bytes are left in the input.
     */
    private boolean refuseAndKeepAByte(ByteBuffer in, RequestHandler handler, BinaryStatus status) {
        if (!refuse(in, handler, status, 0)) {
            return false;
        }
        in.position(in.position() - 1);
        return true;
    }

    private boolean serveHere(Opcode opcode, ByteBuffer in, int keyBytes, int packetBytes, RequestHandler handler) {
        if (opcode == Opcode.QUITQ) {
            state = State.QUIT;
            return true;
        }
        if (!handler.beginLocal()) {
            return false;
        }
        int at = in.position();
        int opaque = in.getInt(at + BinaryPacket.OPAQUE_AT);
        // Leave the last byte of a quit in the input, so that consume() is called again and closes the connection.
        in.position(at + packetBytes - (opcode == Opcode.QUIT ? 1 : 0));
        switch (opcode) {
            case VERSION -> handler.version(BinaryReplies.version(opaque));
            case STAT -> handler.stats(keyText(in, at, keyBytes), BinaryReplies.stats(opaque));
            case CONFIG_GET -> {
                if (keyText(in, at, keyBytes).equals("cluster")) {
                    handler.nodes(BinaryReplies.nodes(opaque));
                } else {
                    handler.reply(BinaryStatus.NOT_FOUND.response(opcode, opaque));
                }
            }
            case NOOP, VERBOSITY, QUIT -> {
                state = opcode == Opcode.QUIT ? State.QUIT : state;
                handler.reply(BinaryStatus.OK.response(opcode, opaque));
            }
            case SASL_LIST, SASL_AUTH, SASL_STEP -> {
                int mechanismAt = in.arrayOffset() + at + BinaryPacket.HEADER_BYTES;
                int messageBytes = packetBytes - BinaryPacket.HEADER_BYTES - keyBytes;
                login.take(opcode, opaque, in.array(), mechanismAt, keyBytes, messageBytes, handler);
            }
            default -> throw new IllegalStateException(opcode + " is not served without the store.");
        }
        return true;
    }

    /** The key of a request without extras, as text. */
    private static String keyText(ByteBuffer in, int packetAt, int keyBytes) {
        int keyAt = in.arrayOffset() + packetAt + BinaryPacket.HEADER_BYTES;
        return new String(in.array(), keyAt, keyBytes, StandardCharsets.ISO_8859_1);
    }

    /** Turns a set whose value is too large into a removal of the old item. Waits until the whole key has come. */
    private boolean removeInstead(
            Opcode opcode, ByteBuffer in, int keyBytes, int extrasBytes, long valueBytes, RequestHandler handler) {
        int headBytes = BinaryPacket.HEADER_BYTES + extrasBytes + keyBytes;
        if (in.remaining() < headBytes) {
            return await(headBytes);
        }
        readHead(opcode, in, keyBytes, extrasBytes);
        readRest(opcode, in, extrasBytes, headBytes);
        if (!limits.removesIfRefused(request)) {
            return refuse(in, handler, BinaryStatus.TOO_LARGE, extrasBytes + keyBytes + valueBytes);
        }
        request.becomeRemoval(
                BinaryStatus.TOO_LARGE.response(opcode, in.getInt(in.position() + BinaryPacket.OPAQUE_AT)));
        if (!handler.begin(request, 1)) {
            return false;
        }
        in.position(in.position() + headBytes);
        swallowBytes = valueBytes;
        state = State.SWALLOW;
        handler.tooLarge();
        handler.command(request);
        return true;
    }

    private boolean command(
            Opcode opcode, ByteBuffer in, int keyBytes, int extrasBytes, int packetBytes, RequestHandler handler) {
        readHead(opcode, in, keyBytes, extrasBytes);
        readRest(opcode, in, extrasBytes, packetBytes);
        if (!handler.begin(request, 1)) {
            return false;
        }
        in.position(in.position() + packetBytes);
        handler.command(request);
        return true;
    }

    /** Sets the operation of the request and its key. */
    private void readHead(Opcode opcode, ByteBuffer in, int keyBytes, int extrasBytes) {
        int at = in.position();
        long cas = in.getLong(at + BinaryPacket.CAS_AT);
        request.clear(opcode.operationWith(cas));
        request.isSet = opcode.operation() == Operation.SET;
        request.buffer = in.array();
        request.base = in.arrayOffset() + at;
        request.keyStart = BinaryPacket.HEADER_BYTES + extrasBytes;
        request.keyLength = keyBytes;
        request.cas = cas;
    }

    private void readRest(Opcode opcode, ByteBuffer in, int extrasBytes, int packetBytes) {
        int at = in.position();
        request.valueStart = request.keyStart + request.keyLength;
        request.valueLength = packetBytes - request.valueStart;
        int extrasAt = at + BinaryPacket.HEADER_BYTES;
        if (opcode.hasExptime() && extrasBytes > 0) {
            // Unsigned, because memcached also reads all 32 bits as a number of seconds.
            long sent = Integer.toUnsignedLong(in.getInt(extrasAt + extrasBytes - Integer.BYTES));
            // The delay of a flush is never negative, because a far date must not flush at once.
            boolean staysUnsigned = sent == MAKE_NOTHING_EXPTIME || opcode.operation() == Operation.FLUSH_ALL;
            request.exptime = staysUnsigned ? sent : UnixTimes.signed(sent);
        }
        prepare(in, extrasAt);
        byte[] missKey = opcode.returnsKey() && !opcode.isQuiet() ? request.copyOfKey() : Words.NO_BYTES;
        int opaque = in.getInt(at + BinaryPacket.OPAQUE_AT);
        request.reply = new BinaryReplies.BinaryReply(opcode, request.op, opaque, missKey);
    }

    /**
     * Builds an {@link ItemCommand} for the store, unless the classic command is enough. Most binary replies contain
     * the new cas id of the item, and the store does not return this id for a classic command.
     */
    private void prepare(ByteBuffer in, int extrasAt) {
        switch (request.op) {
            case SET, CAS -> {
                store(Op.SET, in.getInt(extrasAt));
                itemCommand.with(limits.removesIfRefused(request) ? Options.REMOVE_IF_REFUSED : 0);
            }
            case ADD -> store(Op.ADD, in.getInt(extrasAt));
            case REPLACE -> store(Op.REPLACE, in.getInt(extrasAt));
            case APPEND -> compared(itemCommand.store(Op.APPEND, 0));
            case PREPEND -> compared(itemCommand.store(Op.PREPEND, 0));
            case DELETE -> compared(itemCommand.remove());
            case TOUCH -> request.itemCommand = itemCommand.fetch().touch(request.exptime);
            case INCR, DECR -> {
                request.delta = in.getLong(extrasAt);
                compared(itemCommand.arithmetic(request.delta));
                itemCommand.with(request.op == Operation.DECR ? Options.SUBTRACT : 0);
                if (request.exptime != MAKE_NOTHING_EXPTIME) {
                    itemCommand.vivify(request.exptime).initial(in.getLong(extrasAt + Long.BYTES));
                }
            }
            default -> {}
        }
    }

    private void store(byte mode, int clientFlags) {
        request.clientFlags = clientFlags;
        compared(itemCommand.store(mode, clientFlags).touch(request.exptime));
    }

    /**
     * Sets the command for the store. If the request has a cas id (0 means that it has none), the command changes the
     * item only if the item has the same cas id.
     */
    private void compared(ItemCommand command) {
        request.itemCommand = request.cas == 0 ? command : command.compare(request.cas);
    }

    private boolean await(int bytes) {
        neededBytes = bytes;
        return false;
    }

    private boolean breakOff(String reason) {
        closeReason = reason;
        state = State.BROKEN;
        return true;
    }

    private boolean swallow(ByteBuffer in) {
        int count = (int) Math.min(swallowBytes, in.remaining());
        in.position(in.position() + count);
        swallowBytes -= count;
        if (swallowBytes > 0) {
            return false;
        }
        state = State.PACKET;
        return true;
    }

    private boolean end(RequestHandler handler) {
        handler.announceQuit();
        if (!handler.beginLocal()) {
            return false;
        }
        state = State.CLOSED;
        handler.quit();
        return true;
    }

    private boolean close(RequestHandler handler) {
        if (!handler.beginLocal()) {
            return false;
        }
        state = State.CLOSED;
        handler.close(closeReason);
        return true;
    }

    private static boolean discard(ByteBuffer in) {
        in.position(in.limit());
        return false;
    }
}
