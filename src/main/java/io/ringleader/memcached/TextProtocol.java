package io.ringleader.memcached;

import io.ringleader.memcached.TextLine.Action;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads the text protocol, classic and meta commands, from one connection. Remembers its position between two calls of
 * {@link #consume}. Only the loop of the connection uses this object.
 *
 * <p>The caller keeps the bytes that are not consumed, and passes them again together with the next bytes, perhaps in
 * another array. The work per byte is limited even if the input comes in small pieces, and commands such as get and set
 * usually allocate nothing. The calls to the handler do not depend on how the input is split, with one exception, as in
 * memcached. If more than {@link ProtocolLimits#lineMaxBytes} of a line have come without its newline, the client gets
 * an error and the connection is closed, unless the line is a get.
 */
public final class TextProtocol implements Protocol {
    private enum State {
        /** Searching for the newline. The first {@code scannedBytes} contain none. */
        LINE,
        /** A line was read. It waits for its value or for the handler. */
        READY,
        /** In a list of keys. {@code keysLeft} keys remain, beginning at {@code nextKey}. */
        KEYS,
        /** Collecting the keys of a {@link LongGet}. */
        LONG_LINE,
        /** Passing the keys of a {@link LongGet} to the handler. Its newline is still in the input. */
        LONG_KEYS,
        /** Dropping a refused value. {@code swallowBytes} bytes of the value are left to drop. */
        SWALLOW,
        CLOSED
    }

    private static final byte[] GET = {'g', 'e', 't', ' '};
    private static final byte[] GETS = {'g', 'e', 't', 's', ' '};
    /** The byte-order mark in UTF-8. No command begins with these bytes. */
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
    /** If a long get line begins with more spaces than this, the connection is closed, as in memcached. */
    private static final int INDENT_BYTES_MAX = 100;

    private final ProtocolLimits limits;
    private final TextLine line;
    private final Request request;

    private State state = State.LINE;
    /** What to do with the line, in {@link State#READY}. */
    private Action action = Action.ERROR;

    private int scannedBytes;
    /** Bytes of the line that are still in the input, including the newline. */
    private int lineBytes;

    /** Where the next key starts, counted from the position of the input. */
    private int nextKey;
    /** Where the last key ends, counted from the position of the input. */
    private int keysEnd;

    private int keysLeft;
    private int swallowBytes;
    private int neededBytes;
    /** Null unless the handler has accepted such a get. */
    private LongGet longGet;

    public TextProtocol(ProtocolLimits limits) {
        this.limits = limits;
        this.line = new TextLine(limits);
        this.request = line.request;
    }

    @Override
    public int consume(ByteBuffer in, RequestHandler handler) {
        neededBytes = 0;
        boolean gettingOn = true;
        while (gettingOn) {
            gettingOn = switch (state) {
                case LINE -> readLine(in);
                case READY -> dispatch(in, handler);
                case KEYS -> dispatchKeys(in, handler);
                case LONG_LINE -> collectLongGet(in, handler);
                case LONG_KEYS -> dispatchLongGet(in, handler);
                case SWALLOW -> swallow(in);
                case CLOSED -> discard(in);
            };
        }
        // Drop the reference to the input buffer, so that an idle connection does not keep a large buffer in memory.
        line.release();
        return neededBytes;
    }

    /** Whether this parser behaves like a new parser, so that it can serve another connection. */
    public boolean isBetweenRequests() {
        return state == State.LINE && scannedBytes == 0;
    }

    @Override
    public boolean refuseValue() {
        if (state != State.READY || action != Action.STORAGE || line.noreply) {
            return false;
        }
        action = Action.ERROR;
        line.error = Replies.NO_ROOM_FOR_VALUE;
        return true;
    }

    private boolean readLine(ByteBuffer in) {
        byte[] array = in.array();
        int start = in.arrayOffset() + in.position();
        int remaining = in.remaining();
        int at = start + scannedBytes;
        int end = start + remaining;
        while (at < end && array[at] != '\n') {
            at++;
        }
        boolean complete = at < end;
        int length = complete ? at + 1 - start : remaining;
        if (length > limits.getLineMaxBytes() && beginsGet(array, start, end)) {
            scannedBytes = 0;
            state = State.LONG_LINE;
            return true;
        }
        if (length > limits.getLineMaxBytes()
                || (!complete && length > limits.lineMaxBytes() && !mayBeLong(array, start, end))) {
            closeForLongLine();
            return true;
        }
        if (!complete) {
            scannedBytes = remaining;
            neededBytes = remaining == 0 ? 0 : remaining + 1;
            return false;
        }
        scannedBytes = 0;
        // Some editors begin a file with this mark. Suppose a client sends a file with a transaction. If the node
        // refused the first line because of the mark, the commands of the transaction would take effect one by one.
        if (array[start] == BYTE_ORDER_MARK[0] && startsWith(array, start, end, BYTE_ORDER_MARK)) {
            // Skip all marks at once. Otherwise the rest of the line would be searched for the newline again after each
            // mark, and a line may consist of thousands of marks.
            in.position(in.position() + skipByteOrderMarks(array, start, end) - start);
            return true;
        }
        lineBytes = length;
        action = line.read(array, start, length);
        state = State.READY;
        if (action == Action.KEYS) {
            nextKey = line.keysStart;
            keysEnd = line.keysEnd;
            keysLeft = line.keyCount;
            state = State.KEYS;
        }
        return true;
    }

    private boolean mayBeLong(byte[] array, int start, int end) {
        int at = Words.skipSpaces(array, start, Math.min(end, start + INDENT_BYTES_MAX + 1));
        return at - start <= INDENT_BYTES_MAX && beginsGet(array, at, end);
    }

    private static boolean beginsGet(byte[] array, int from, int end) {
        return startsWith(array, from, end, GET) || startsWith(array, from, end, GETS);
    }

    /** Returns the index of the first byte that does not belong to a byte-order mark. */
    static int skipByteOrderMarks(byte[] array, int from, int end) {
        int at = from;
        while (startsWith(array, at, end, BYTE_ORDER_MARK)) {
            at += BYTE_ORDER_MARK.length;
        }
        return at;
    }

    private static boolean startsWith(byte[] array, int from, int end, byte[] text) {
        return end - from >= text.length && Arrays.equals(array, from, from + text.length, text, 0, text.length);
    }

    private void closeForLongLine() {
        line.closeReason = "A line is longer than " + limits.lineMaxBytes() + " bytes, and is no get.";
        line.error = Replies.lineTooLong(limits.lineMaxBytes());
        line.dataBytes = 0;
        action = Action.REFUSE_LINE;
        state = State.READY;
    }

    private boolean dispatch(ByteBuffer in, RequestHandler handler) {
        // Each call to the handler consumes input. So the error for a refused line takes one byte, and the closing the
        // rest.
        int requestBytes = action == Action.REFUSE_LINE ? 1 : lineBytes;
        if (action == Action.STORAGE) {
            requestBytes += line.dataBytes;
            if (in.remaining() < requestBytes) {
                neededBytes = requestBytes;
                return false;
            }
            if (!endsInLineEnd(in, requestBytes)) {
                lineBytes = requestBytes;
                action = line.badDataChunk();
            }
        }
        if (action == Action.ERROR && line.noreply) {
            finish(in, requestBytes);
            tellIfTooLarge(handler);
            handler.suppressedError(line.error);
            return true;
        }
        boolean toStore = action == Action.STORAGE || action == Action.COMMAND || action == Action.REFUSED_SET;
        request.buffer = in.array();
        request.base = in.arrayOffset() + in.position();
        if (!(toStore ? handler.begin(request, 1) : handler.beginLocal())) {
            return false;
        }
        finish(in, requestBytes);
        switch (action) {
            case COMMAND, STORAGE, REFUSED_SET -> {
                tellIfTooLarge(handler);
                handler.command(request);
            }
            case ERROR -> {
                tellIfTooLarge(handler);
                handler.reply(line.error);
            }
            case STATS -> handler.stats(line.statsArgument, TextReplies.STATS);
            case VERSION -> handler.version(TextReplies::version);
            case NODES -> handler.nodes(line.nodesAsValue ? TextReplies::nodesAsValue : TextReplies::nodes);
            case NOTHING -> handler.reply(Replies.META_NOTHING);
            case VERBOSITY -> handler.reply(line.noreply ? Words.NO_BYTES : Replies.OK);
            case ADMINISTRATION -> administer(handler);
            case QUIT -> {
                state = State.CLOSED;
                handler.quit();
            }
            case REFUSE_LINE -> {
                lineBytes = 0;
                action = Action.CLOSE;
                state = State.READY;
                handler.reply(line.error);
            }
            case CLOSE -> {
                state = State.CLOSED;
                handler.close(line.closeReason);
            }
            case KEYS -> throw new IllegalStateException("A list of keys was dispatched as one request.");
        }
        return true;
    }

    private void tellIfTooLarge(RequestHandler handler) {
        if (action != Action.STORAGE && action != Action.COMMAND && line.error == Replies.TOO_LARGE) {
            handler.tooLarge();
        }
    }

    private void administer(RequestHandler handler) {
        if (line.administration instanceof Administration.FixedReply reply) {
            handler.reply(line.noreply ? Words.NO_BYTES : reply.line());
            return;
        }
        if (line.administration instanceof Administration.Watch || line.administration instanceof Administration.Link) {
            state = State.CLOSED;
        }
        handler.administer(line.administration);
    }

    private static boolean endsInLineEnd(ByteBuffer in, int length) {
        int end = in.position() + length;
        return in.get(end - 2) == '\r' && in.get(end - 1) == '\n';
    }

    /** Consumes a request and prepares for the next one. */
    private void finish(ByteBuffer in, int requestBytes) {
        in.position(in.position() + requestBytes);
        swallowBytes = action == Action.ERROR || action == Action.REFUSED_SET ? line.dataBytes : 0;
        state = swallowBytes > 0 ? State.SWALLOW : State.LINE;
    }

    /** Passes some of the keys to the handler and consumes them, so that a long line does not stay in the buffer. */
    private boolean dispatchKeys(ByteBuffer in, RequestHandler handler) {
        int burst = Math.min(keysLeft, limits.keysPerBurst());
        byte[] array = in.array();
        int start = in.arrayOffset() + in.position();
        int end = start + keysEnd;
        int at = start + nextKey;
        request.buffer = array;
        request.base = start;
        int keyEnd = readKey(array, at, end);
        if (!handler.begin(request, burst)) {
            return false;
        }
        handler.command(request);
        for (int i = 1; i < burst; i++) {
            at = Words.skipSpaces(array, keyEnd, end);
            keyEnd = readKey(array, at, end);
            handler.command(request);
        }
        at = Words.skipSpaces(array, keyEnd, end);
        keysLeft -= burst;
        int consumed = keysLeft == 0 ? lineBytes : at - start;
        in.position(in.position() + consumed);
        lineBytes -= consumed;
        keysEnd -= consumed;
        nextKey = 0;
        if (keysLeft == 0) {
            state = State.LINE;
            handler.endOfKeys();
        }
        return true;
    }

    /** Uses the word that begins at index {@code at} as the key of the request. Returns the end of the word. */
    private int readKey(byte[] array, int at, int end) {
        int keyEnd = Words.skipWord(array, at, end);
        request.keyStart = at - request.base;
        request.keyLength = keyEnd - at;
        return keyEnd;
    }

    private boolean collectLongGet(ByteBuffer in, RequestHandler handler) {
        if (longGet == null) {
            long roomBytes = handler.beginLongGet();
            if (roomBytes == RequestHandler.NOT_YET) {
                return false;
            }
            request.clear(in.get(in.position() + GET.length - 1) == 's' ? Operation.GETS : Operation.GET);
            in.position(in.position() + GET.length);
            longGet = new LongGet(limits, roomBytes, GET.length);
        }
        boolean isWhole = longGet.collect(in);
        if (longGet.isRefused()) {
            handler.endLongGet();
        }
        state = isWhole ? State.LONG_KEYS : State.LONG_LINE;
        return isWhole;
    }

    private boolean dispatchLongGet(ByteBuffer in, RequestHandler handler) {
        if (!longGet.dispatch(request, handler)) {
            return false;
        }
        in.position(in.position() + 1);
        longGet = null;
        state = State.LINE;
        handler.endLongGet();
        return true;
    }

    private boolean swallow(ByteBuffer in) {
        int count = Math.min(swallowBytes, in.remaining());
        in.position(in.position() + count);
        swallowBytes -= count;
        if (swallowBytes > 0) {
            return false;
        }
        state = State.LINE;
        return true;
    }

    private static boolean discard(ByteBuffer in) {
        in.position(in.limit());
        return false;
    }
}
