package io.ringleader.net.tcp;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Pace;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Reason;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection of a {@link TcpNetwork}. Only the loop of this network uses this class.
 *
 * <p>The loop reads input into one buffer that all connections share, and the handler consumes it there. If the handler
 * leaves some bytes, only these are moved to a buffer of this connection. So an idle connection needs no buffer. Input
 * that is larger than one read, such as a value of a megabyte, is read directly into the buffer of this connection, so
 * that it is not copied repeatedly.
 *
 * <p>Before each read, the connection claims the buffer that it needs if the handler consumes nothing. If there is no
 * spare room, it reads only as much as the handler needs. If there is no room for that either, it waits.
 */
final class TcpConnection implements Connection, SelectorLoop.Pollable, Budget.Waiter {
    private static final Logger log = LoggerFactory.getLogger(TcpConnection.class);

    /** After {@link #closeAfterOutput} the other end has this long to read the rest of the output. */
    private static final int LAST_OUTPUT_SECONDS = 30;

    /**
     * After this connection has sent its last output, it reads and drops input for this long before it closes the
     * socket. If a socket with unread input is closed, the kernel sends a reset, and the other end may lose the last
     * output.
     */
    private static final long LINGER_NANOS = 1_000_000_000L;

    private static final String ALL_SENT = "this node closed the connection";

    private enum State {
        CONNECTING,
        OPEN,
        /** {@link #closeAfterOutput} was called and output is pending. */
        LAST_OUTPUT,
        /** All output was sent; input is dropped. */
        LINGERING,
        CLOSED
    }

    private final TcpNetwork network;
    private final SelectorLoop loop;
    private final SocketChannel channel;
    final ConnectionHandler handler;
    private final boolean accepted;
    private final String remoteAddress;
    private final OutputQueue output;
    private final Budget.Claim claim;
    private final Pace pace = new Pace();
    private final Runnable presentAgain = this::presentAgain;

    /** Null if a socket loop polls the socket. */
    private SelectionKey key;
    /** Null unless a socket loop polls the socket. */
    private HandedSocket handed;

    private State state = State.CONNECTING;

    /** Input that the handler has not consumed, ready to be read; null if there is none. */
    private ByteBuffer input;

    /**
     * The number of bytes that {@link #input} must contain before the handler can continue; 0 if the handler does not
     * know this number.
     */
    private int neededBytes;

    private long receivedBytes;
    /** The {@link #receivedBytes} at the last {@link #releaseUnusedRoom}. */
    private long lastSeenBytes;

    private boolean hasReleasedRoom;
    private long countedInCrowd = -1;
    private boolean reading = true;
    private boolean inputEnded;

    /**
     * Whether the handler is running and may be reading {@link #input}. Then this buffer must not go back to the pool.
     */
    private boolean presenting;

    private boolean presentAgainDue;
    private boolean flushQueued;
    private boolean waitingForKernel;

    TcpConnection(
            TcpNetwork network,
            SocketChannel channel,
            ConnectionHandler handler,
            boolean accepted,
            String remoteAddress) {
        this.network = network;
        loop = network.loop();
        this.channel = channel;
        this.handler = handler;
        this.accepted = accepted;
        this.remoteAddress = remoteAddress;
        output = new OutputQueue(network.outputPool(), network.limits().outputChunkBytes());
        claim = network.inputBudget().orElseThrow().claim(this);
    }

    void setKey(SelectionKey key) {
        this.key = key;
    }

    void handTo(SocketLoop socketLoop) {
        handed = new HandedSocket(this, network, channel, socketLoop);
        output.beginIn(handed.shortOutput);
    }

    boolean isAccepted() {
        return accepted;
    }

    /** Called when the connection is established. Notifies the handler and begins to read. */
    void open() {
        if (state != State.CONNECTING) {
            return;
        }
        state = State.OPEN;
        updateInterest();
        notifyHandler(opened -> opened.onOpen(this));
    }

    @Override
    public void onReady(SelectionKey readyKey) {
        if (state == State.CLOSED || !readyKey.isValid()) {
            return; // another connection's handler closed this one in the same turn
        }
        int ready = readyKey.readyOps();
        if (state == State.CONNECTING) {
            finishConnect();
            return;
        }
        if ((ready & SelectionKey.OP_WRITE) != 0) {
            flush();
        }
        if ((ready & SelectionKey.OP_READ) != 0) {
            read();
        }
    }

    private void finishConnect() {
        try {
            if (!channel.finishConnect()) {
                return;
            }
        } catch (IOException e) {
            if (isRefusal(e)) {
                notifyHandler(ConnectionHandler::onRefused);
            }
            close("cannot connect to " + remoteAddress + ": " + Reason.of(e));
            return;
        }
        open();
    }

    /**
     * Returns whether the other host has refused the connection. Java throws the same exception if the host does not
     * answer, with another message.
     */
    static boolean isRefusal(Exception failure) {
        return failure instanceof ConnectException
                && String.valueOf(failure.getMessage()).startsWith("Connection refused");
    }

    void connectTimedOut(int timeoutMillis) {
        if (state == State.CONNECTING) {
            close("cannot connect to " + remoteAddress + ": no answer within " + timeoutMillis + " ms");
        }
    }

    // ---- input

    void read() {
        if (presentAgainDue) {
            presentAgain(); // earlier input first
        }
        if (handed != null && !handed.mayRead()) {
            return;
        }
        if (state == State.LINGERING) {
            dropInput();
            return;
        }
        if (state != State.OPEN || !reading || inputEnded || claim.isWaiting()) {
            return;
        }
        int heldBytes = input == null ? 0 : input.remaining();
        int roomBytes = claimRoom(heldBytes);
        if (roomBytes == 0) {
            return;
        }
        boolean shared = Math.max(heldBytes, neededBytes) <= network.limits().readChunkBytes();
        ByteBuffer target = shared ? sharedBufferWithHeldInput() : ownBuffer(roomBytes);
        int start = target.position();
        int end = target.limit();
        int mostBytes = shared ? Math.min(target.capacity(), roomBytes) : target.capacity();
        int shareBytes =
                handed != null && handed.hasInput() ? network.limits().readChunkBytes() : network.readMaxBytes();
        target.limit(Math.min(mostBytes, end + shareBytes)).position(end);
        int count = receive(target);
        receivedBytes += Math.max(0, count);

        network.countRead(count, target.hasRemaining());
        target.limit(target.position()).position(start);
        if (count > 0) {
            present(target, shared);
        } else if (shared) {
            keep(target, neededBytes);
        }
        releaseSurplus();
        if (count < 0 && state == State.OPEN) {
            endInput();
        }
    }

    /**
     * Returns how many bytes of input this connection may have after the next read, including the bytes that it holds.
     * Returns 0 if it has to wait for memory, or was closed because of a limit.
     */
    private int claimRoom(int heldBytes) {
        int maxBytes = network.limits().inputMaxBytes();
        if (heldBytes >= maxBytes) {
            log.info("Closing {}: it sent {} bytes without a complete request.", remoteAddress, heldBytes);
            close("it sent " + heldBytes + " bytes without a complete request; the limit is " + maxBytes);
            return 0;
        }
        int chunkBytes = network.limits().readChunkBytes();
        boolean isLarge = Math.max(heldBytes, neededBytes) > chunkBytes;
        if (!isLarge && claim.growIfSpare(claimFor(heldBytes + chunkBytes))) {
            return heldBytes + chunkBytes;
        }
        // Suppose a client announces a value of 1 MB, but sends only the beginning. The buffer gets the announced size
        // only when a whole chunk has come, so that an announcement alone takes little memory.
        int wantedBytes = neededBytes > heldBytes ? neededBytes : (int) Math.min(maxBytes, 2L * heldBytes);
        wantedBytes = heldBytes < chunkBytes ? Math.min(wantedBytes, chunkBytes) : wantedBytes;
        if (!claim.grow(claimFor(wantedBytes), Budget.ANY)) {
            updateInterest();
            return 0;
        }
        return network.inputPool().capacityFor(wantedBytes);
    }

    private long claimFor(int bytes) {
        return bytes <= TcpNetwork.INPUT_BUFFER_MIN_BYTES
                ? 0
                : network.inputPool().capacityFor(bytes);
    }

    private void releaseSurplus() {
        claim.shrink(input == null ? 0 : claimFor(input.capacity()));
    }

    @Override
    public void onGranted() {
        pace.reset();
        read(); // first, because the claim is lost if a socket loop gets a permit and reads later
        releaseSurplus();
        updateInterest();
    }

    @Override
    public void onOverdue() {
        if (handler.onNoRoomForInput()) {
            claim.stopWaiting();
            updateInterest();
            presentAgainDue = true;
            presentAgain();
        }
    }

    /**
     * Called at intervals while other connections wait. If nothing has arrived since the last call, releases the room
     * for the rest of the request. It does so once for each request: waiting for the room again restarts the
     * {@link Pace}, so a client that sends a trickle would otherwise never count as stalled.
     */
    void releaseUnusedRoom() {
        boolean isPaused = receivedBytes == lastSeenBytes && reading && !claim.isWaiting();
        lastSeenBytes = receivedBytes;
        if (isPaused
                && !hasReleasedRoom
                && input != null
                && network.inputPool().capacityFor(input.remaining()) < input.capacity()) {
            hasReleasedRoom = true;
            fitInput();
            releaseSurplus();
        }
    }

    private void fitInput() {
        ByteBuffer larger = input;
        input = network.inputPool().take(larger.remaining()).put(larger).flip();
        network.inputPool().give(larger);
    }

    /** Returns whether this connection holds memory for a request whose rest does not come. */
    boolean hasStalled(long nowNanos, Budget budget) {
        if (claim.bytes() == 0 || claim.isWaiting() || !reading) {
            pace.reset();
            return false;
        }
        return pace.hasStalled(receivedBytes, nowNanos, budget);
    }

    /**
     * Reads from the socket once. Returns the number of bytes; -1 if the input has ended, or if an error has closed
     * this connection.
     */
    private int receive(ByteBuffer target) {
        try {
            return handed == null ? channel.read(target) : handed.read(target);
        } catch (IOException e) {
            close("reading from " + remoteAddress + " failed: " + Reason.of(e));
            return -1;
        }
    }

    private ByteBuffer sharedBufferWithHeldInput() {
        ByteBuffer shared = network.sharedInput().clear();
        if (input != null) {
            shared.put(input);
            releaseInput();
        }
        return shared.flip();
    }

    /** Returns the buffer of this connection, with space for this many bytes, including its content. */
    private ByteBuffer ownBuffer(int bytes) {
        ByteBuffer held = input;
        if (held != null && held.capacity() >= bytes) {
            if (held.capacity() - held.position() < bytes) {
                held.compact().flip();
            }
            return held;
        }
        ByteBuffer larger = network.inputPool().take(bytes);
        if (held != null) {
            larger.put(held);
            releaseInput();
        }
        input = larger.flip();
        return input;
    }

    private void present(ByteBuffer bytes, boolean shared) {
        presenting = true;
        int needed = 0;
        int start = bytes.position();
        try {
            needed = handler.onBytes(bytes);
        } catch (RuntimeException e) {
            handlerFailed(e);
        } finally {
            presenting = false;
        }
        if (state == State.CLOSED) {
            releaseInput();
            return;
        }
        int maxBytes = network.limits().inputMaxBytes();
        if (needed < 0 || needed > maxBytes) {
            log.info("Closing {}: a request needs {} bytes, the limit is {}.", remoteAddress, needed, maxBytes);
            close("a request needs " + needed + " bytes; the limit is " + maxBytes);
            return;
        }
        if (bytes.position() > start) {
            pace.reset();
            hasReleasedRoom = false;
        }
        if (shared) {
            keep(bytes, needed);
            return;
        }
        neededBytes = needed;
        if (!bytes.hasRemaining()) {
            releaseInput();
        } else if (bytes.position() > start && bytes.remaining() <= bytes.capacity() / 4) {
            // Otherwise the first bytes of the next request would keep the whole buffer of a large value.
            fitInput();
        }
    }

    /** Moves what the handler has left in the shared buffer, if anything, to a buffer of this connection. */
    private void keep(ByteBuffer shared, int needed) {
        neededBytes = needed;
        if (shared.hasRemaining() && state == State.OPEN) {
            input = network.inputPool().take(shared.remaining());
            input.put(shared).flip();
        }
    }

    private void releaseInput() {
        if (input != null && !presenting) {
            ByteBuffer released = input;
            input = null;
            network.inputPool().give(released);
        }
    }

    private void endInput() {
        inputEnded = true;
        updateInterest();
        boolean keepOpen = false;
        try {
            keepOpen = handler.onInputEnded();
        } catch (RuntimeException e) {
            handlerFailed(e);
        }
        if (!keepOpen && hasUnsentOutput()) {
            closeAfterOutput();
        } else if (!keepOpen && state == State.OPEN) {
            close("the other end closed the connection");
        }
    }

    private void dropInput() {
        int count = receive(network.sharedInput().clear());
        if (count < 0) {
            close(ALL_SENT);
        }
    }

    @Override
    public void setReading(boolean on) {
        loop.requireLoopThread();
        if (on == reading) {
            return;
        }
        reading = on;
        updateInterest();
        if (on && !presentAgainDue) {
            presentAgainDue = true;
            loop.execute(presentAgain);
        }
    }

    private void presentAgain() {
        if (!presentAgainDue || !reading) {
            presentAgainDue = false;
            return;
        }
        presentAgainDue = false;
        if (state == State.OPEN && input != null) {
            present(input, false);
            releaseSurplus();
        }
    }

    // ---- output

    @Override
    public void write(byte[] source, int offset, int length) {
        loop.requireLoopThread();
        Objects.checkFromIndexSize(offset, length, source.length);
        if (state != State.OPEN) {
            return;
        }
        long outputMaxBytes = network.limits().outputMaxBytes();
        if (output.pendingBytes() + length > outputMaxBytes) {
            log.warn(
                    "Closing {}: {} bytes of output are pending, {} more would exceed the limit of {}.",
                    remoteAddress,
                    output.pendingBytes(),
                    length,
                    outputMaxBytes);
            close("it did not read its output: more than " + outputMaxBytes + " bytes were pending");
            return;
        }
        output.append(source, offset, length);
        queueFlush();
        network.limitBuffers();
    }

    @Override
    public long pendingOutputBytes() {
        return output.pendingBytes();
    }

    /** Whether the other end would lose output if the socket were closed now. */
    boolean hasUnsentOutput() {
        return output.pendingBytes() > 0 || output.isShortUnderWay();
    }

    @Override
    public void retryOutput() {
        loop.requireLoopThread();
        if (state == State.OPEN && waitingForKernel) {
            flushAtEndOfBurst();
        }
    }

    private void queueFlush() {
        if (!waitingForKernel) {
            flushAtEndOfBurst();
        }
    }

    private void flushAtEndOfBurst() {
        if (!flushQueued) {
            flushQueued = true;
            loop.flushAtEndOfBurst(this);
        }
    }

    /** Passes output to the kernel. Called at the end of a burst, and when a full kernel buffer has space again. */
    void flush() {
        flushQueued = false;
        if (send()) {
            afterSending();
        }
    }

    /**
     * Called when the socket loop has written the lent output.
     *
     * @param failure null unless the write has failed
     */
    void onWritten(long bytes, boolean isKernelFull, IOException failure) {
        output.takeBack(bytes);
        network.countBytesOut(bytes);
        if (state == State.CLOSED) {
            output.clear();
        } else if (failure != null) {
            closeAfterWriteFailure(failure);
        } else if (isKernelFull || output.pendingBytes() == 0 || send()) {
            afterSending();
        }
    }

    /** Called when the kernel has taken all output, or takes no more. */
    private void afterSending() {
        boolean waitedBefore = waitingForKernel;
        waitingForKernel = state == State.LAST_OUTPUT ? hasUnsentOutput() : output.pendingBytes() > 0;
        updateInterest();
        if (waitingForKernel) {
            if (state == State.LAST_OUTPUT && !waitedBefore) {
                limitLastOutput(LAST_OUTPUT_SECONDS);
            }
            return;
        }
        if (state == State.LAST_OUTPUT) {
            linger();
        } else {
            notifyHandler(ConnectionHandler::onOutputDrained);
        }
    }

    /**
     * Passes output to the kernel before the end of the burst, so that its buffers become free. Does not notify the
     * handler, because the handler may be running now. The {@link #flush} at the end of the burst notifies it.
     */
    void sendEarly() {
        flushQueued = false; // if the handler writes more in this burst, this can be sent early, too
        send();
    }

    /**
     * Passes output to the kernel. Returns false if this connection is closed, has sent its last output before, or
     * waits for {@link #onWritten}.
     */
    private boolean send() {
        if (state == State.CLOSED || state == State.LINGERING || (handed != null && handed.takes(output))) {
            return false;
        }
        try {
            network.countBytesOut(output.writeTo(channel));
            return true;
        } catch (IOException e) {
            closeAfterWriteFailure(e);
            return false;
        }
    }

    void closeAfterWriteFailure(IOException failure) {
        close("writing to " + remoteAddress + " failed: " + Reason.of(failure));
    }

    // ---- closing

    @Override
    public void closeAfterOutput() {
        loop.requireLoopThread();
        if (state != State.OPEN) {
            return;
        }
        state = State.LAST_OUTPUT;
        updateInterest();
        if (waitingForKernel) {
            limitLastOutput(LAST_OUTPUT_SECONDS);
        } else {
            queueFlush();
        }
    }

    /**
     * Closes this connection if the other end does not read the last output in time. Waits in steps of a second, because
     * a timer cannot be cancelled, and keeps this connection and its handler in memory. Suppose clients open and close
     * 1,000 connections per second: with one long timer for each, 30,000 closed connections would stay in memory.
     */
    private void limitLastOutput(int seconds) {
        if (state == State.LAST_OUTPUT && seconds == 0) {
            close("it did not read the rest of its output in time");
        } else if (state == State.LAST_OUTPUT) {
            loop.schedule(1_000 * Clock.NANOS_PER_MILLI, () -> limitLastOutput(seconds - 1));
        }
    }

    private void linger() {
        if (inputEnded) {
            close(ALL_SENT);
            return;
        }
        try {
            channel.shutdownOutput();
        } catch (IOException e) {
            close("closing failed: " + Reason.of(e));
            return;
        }
        state = State.LINGERING;
        releaseInput();
        claim.release();
        updateInterest();
        loop.schedule(LINGER_NANOS, () -> close(ALL_SENT));
    }

    @Override
    public void close(String reason) {
        loop.requireLoopThread();
        if (closeQuietly()) {
            loop.execute(() -> callClosed(handler, reason));
        }
    }

    /**
     * Closes this connection because the loop ends. Calls the handler directly, and not in a later task as
     * {@link #close} does, because the loop may end before it runs that task.
     */
    void closeWithLoop(String reason) {
        if (closeQuietly()) {
            callClosed(handler, reason);
        }
    }

    /** Closes this connection without notifying the handler. Returns false if it was closed before. */
    boolean closeQuietly() {
        if (state == State.CLOSED) {
            return false;
        }
        state = State.CLOSED;
        output.clear();
        releaseInput();
        claim.release();
        if (handed != null) {
            handed.close();
        } else {
            SelectorLoop.closeQuietly(channel);
            network.connectionClosed(this);
        }
        return true;
    }

    static void callClosed(ConnectionHandler handler, String reason) {
        try {
            handler.onClosed(reason);
        } catch (RuntimeException e) {
            log.error("The handler of a connection failed when it was notified of the end ({}).", reason, e);
        }
    }

    private void notifyHandler(Consumer<ConnectionHandler> event) {
        try {
            event.accept(handler);
        } catch (RuntimeException e) {
            handlerFailed(e);
        }
    }

    private void handlerFailed(RuntimeException e) {
        log.error("Closing {}: its handler threw an exception.", remoteAddress, e);
        close("its handler failed: " + e);
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    void updateInterest() {
        boolean wantsInput =
                state == State.LINGERING || (state == State.OPEN && reading && !inputEnded && !claim.isWaiting());
        int interest = (wantsInput ? SelectionKey.OP_READ : 0) | (waitingForKernel ? SelectionKey.OP_WRITE : 0);
        if (handed != null) {
            handed.want(wantsInput, waitingForKernel);
        } else if (key != null && key.isValid() && interest != key.interestOps()) {
            key.interestOps(interest);
        }
    }

    @Override
    public String toString() {
        return remoteAddress + " " + state;
    }
}
