package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.isAudited;

import io.ringleader.gateway.session.OpenSession.Rest;
import io.ringleader.memcached.Protocol;
import io.ringleader.memcached.RequestHandler;
import io.ringleader.net.Connection;
import io.ringleader.store.command.ByteWriter;
import java.nio.ByteBuffer;

/** The connection of one session: its input, its output, and whether it is about to close. */
final class ClientConnection {
    /** Names the connection in {@code stats conns} and for watchers. */
    final int number;

    private final ClientServices services;
    private final CommandQueue queue;
    private final SessionInput input;

    private Connection socket;
    private boolean isOpen;
    /** Whether no more commands are read. The connection is closed when all commands in the queue are answered. */
    private boolean isClosing;
    /** Whether the connection is closed as soon as all commands that were read are answered. */
    private boolean isEnding;
    /** Like {@link #isEnding}, but the connection also waits for unread input, and for the end of a request. */
    private boolean isDraining;
    /** Whether a request waits in the input buffer, because the queue has no room for it. */
    private boolean isStalled;

    private long lastInputNanos;
    private long writtenBytes;

    ClientConnection(ClientServices services, CommandQueue queue) {
        this.services = services;
        this.queue = queue;
        input = new SessionInput(services);
        number = services.sessionNumbers().getAsInt();
    }

    void onOpen(Connection opened, long nowNanos) {
        socket = opened;
        input.onOpen(opened);
        isOpen = true;
        lastInputNanos = nowNanos;
    }

    boolean mustLogIn() {
        return input.mustLogIn();
    }

    Connection socket() {
        return socket;
    }

    SessionState state(boolean isWatching) {
        boolean owing = hasCommands() || unreadBytes() > 0;
        return new SessionState(number, socket.remoteAddress(), isWatching, owing, lastInputNanos);
    }

    // ---- input

    void onInput(long nowNanos) {
        lastInputNanos = nowNanos;
    }

    boolean hasSent() {
        return input.consumedBytes() > 0 || input.hasMore();
    }

    long lastInputNanos() {
        return lastInputNanos;
    }

    /** See {@link Protocol#consume}. */
    int parse(ByteBuffer in, RequestHandler handler) {
        isStalled = false;
        return isClosing ? 0 : input.consume(in, handler);
    }

    boolean isBeingParsed() {
        return input.isBeingRead();
    }

    long parsedBytes() {
        return input.consumedBytes();
    }

    /** See {@link Protocol#refuseValue}. */
    boolean refuseValue() {
        return input.refuseValue();
    }

    void setStalled(boolean stalled) {
        isStalled = stalled;
    }

    boolean isStalled() {
        return isStalled;
    }

    /** Whether a command waits, in the queue or in the input buffer. */
    boolean hasCommands() {
        return !queue.isEmpty() || isStalled;
    }

    /** Whether the client has sent at least a part of a command that is not in the queue. */
    boolean hasMoreInput() {
        return input.hasMore();
    }

    /** See {@link OpenSession#rest}. */
    Rest rest() {
        if (isClosing) {
            return Rest.NONE;
        } else if (isStalled || socket.hasUnreadInput()) {
            return Rest.UNREAD;
        }
        return input.hasMore() ? Rest.INCOMPLETE : Rest.NONE;
    }

    // ---- output

    void write(ByteWriter replies) {
        expect(
                !isAudited() || unreadBytes() < services.outputMaxBytes(),
                "a client with a full output gets no more replies");
        writtenBytes += replies.totalLength();
        replies.writeTo(socket::write, 0);
    }

    long writtenBytes() {
        return writtenBytes;
    }

    /** Returns how many bytes of replies the client has not read. */
    long unreadBytes() {
        return socket.pendingOutputBytes();
    }

    // ---- the end

    boolean isOpen() {
        return isOpen;
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Whether the client has not ended its input, and the gateway would notice the end. */
    boolean isHeard() {
        return isOpen && !isClosing && !isEnding && !isStalled && !socket.isWaitingForMemory();
    }

    /** Reads no more commands, and closes the connection when the queue is answered. */
    void quit() {
        isClosing = true;
    }

    /** See {@link OpenSession#end}. */
    void end(boolean atOnce) {
        isEnding = true;
        isClosing |= atOnce;
    }

    /** See {@link OpenSession#drain}. */
    void drain() {
        isDraining = true;
        closeIfAnswered();
    }

    /** After {@link #quit}, {@link #end} or {@link #drain}, closes the connection if the last reply was written. */
    void closeIfAnswered() {
        if (queue.isEmpty() && (isClosing || (isEnding && !isStalled) || (isDraining && rest() == Rest.NONE))) {
            socket.closeAfterOutput();
        }
    }

    /** Drops all commands, because the client can get no more replies. */
    void onClosed() {
        isOpen = false;
        queue.cut(queue.head());
        input.onClosed();
    }
}
