package io.ringleader.net.tcp;

import io.ringleader.budget.Budget;
import io.ringleader.invariant.Invariant;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Reason;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection of a {@link TcpNetwork}: decides when its socket is read, written and closed, and notifies the handler. The
 * bytes wait in an {@link InputBuffer} and an {@link OutputQueue}. Only the loop of the network uses this class.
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

    /**
     * This much output goes to the kernel before the end of the burst. So a long reply uses the same few buffers again and
     * again, instead of more buffers than the pool keeps.
     */
    private static final int SEND_AT_BYTES = 256 << 10;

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
    private ConnectionHandler handler;
    private final boolean accepted;
    private final String remoteAddress;
    private final OutputQueue output;
    private final InputBuffer input;
    private final Runnable presentAgain = this::presentAgain;

    /** Null if a socket loop polls the socket. */
    private SelectionKey key;
    /** Null unless a socket loop polls the socket. */
    private HandedSocket handed;

    private State state = State.CONNECTING;

    private boolean reading = true;
    private boolean inputEnded;
    /** The byte that {@link #hasUnreadInput} has taken from the kernel, for the next read; null if there is none. */
    private ByteBuffer peeked;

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
        input = new InputBuffer(network, this);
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
        if (state != State.OPEN || !reading || inputEnded || input.isWaiting()) {
            return;
        }
        int roomBytes = claimRoom();
        if (roomBytes == 0) {
            return;
        }
        boolean shared = input.fitsSharedBuffer();
        ByteBuffer target = shared ? input.sharedBufferWithHeldInput() : input.ownBuffer(roomBytes);
        int start = target.position();
        int end = target.limit();
        int mostBytes = shared ? Math.min(target.capacity(), roomBytes) : target.capacity();
        int shareBytes =
                handed != null && handed.hasInput() ? network.limits().readChunkBytes() : network.readMaxBytes();
        target.limit(Math.min(mostBytes, end + shareBytes)).position(end);
        int count = receive(target);
        input.onReceived(Math.max(0, count));

        network.countRead(count, target.hasRemaining());
        target.limit(target.position()).position(start);
        if (count > 0) {
            present(target, shared);
        } else if (shared) {
            keepIfOpen(target);
        }
        input.releaseSurplus();
        if (count < 0 && state == State.OPEN) {
            endInput();
        }
    }

    /** Like {@link InputBuffer#claimRoom}, but closes this connection and returns 0 if its request is too long. */
    private int claimRoom() {
        int heldBytes = input.heldBytes();
        int maxBytes = network.limits().inputMaxBytes();
        if (heldBytes >= maxBytes) {
            log.info("Closing {}: it sent {} bytes without a complete request.", remoteAddress, heldBytes);
            close("it sent " + heldBytes + " bytes without a complete request; the limit is " + maxBytes);
            return 0;
        }
        int roomBytes = input.claimRoom();
        if (roomBytes == 0) {
            updateInterest();
        }
        return roomBytes;
    }

    @Override
    public boolean isWaitingForMemory() {
        return input.isWaiting();
    }

    /** Java cannot look into a unix socket without reading, so this method reads one byte ahead. */
    @Override
    public boolean hasUnreadInput() {
        loop.requireLoopThread();
        if (state != State.OPEN || inputEnded) {
            return false;
        }
        if (peeked != null || input.isWaiting() || (handed != null && !handed.tryWithdrawPermit())) {
            return true;
        }
        ByteBuffer one = ByteBuffer.allocate(1);
        peeked = receive(one) > 0 ? one.flip() : null;
        updateInterest();
        return peeked != null;
    }

    /** Only TCP on Linux has this option. */
    @Override
    public void acknowledgeInput() {
        try {
            if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK)) {
                channel.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
            }
        } catch (IOException e) {
            log.debug("The input from {} cannot be acknowledged: {}", remoteAddress, Reason.of(e));
        }
    }

    @Override
    public void onGranted() {
        input.onGranted();
        read(); // first, because the claim is lost if a socket loop gets a permit and reads later
        input.releaseSurplus();
        updateInterest();
    }

    @Override
    public void onOverdue() {
        if (handler.onNoRoomForInput()) {
            input.stopWaiting();
            updateInterest();
            presentAgainDue = true;
            presentAgain();
        }
    }

    /** See {@link InputBuffer#releaseUnusedRoom}. */
    void releaseUnusedRoom() {
        input.releaseUnusedRoom(reading);
    }

    boolean checkStalled(long nowNanos, Budget budget) {
        return input.checkStalled(reading, nowNanos, budget);
    }

    /**
     * Reads from the socket once. Returns the number of bytes; -1 if the input has ended, or if an error has closed
     * this connection.
     */
    private int receive(ByteBuffer target) {
        if (peeked != null) {
            // Read on behind the byte. Otherwise a caller that often asks for unread input would get one byte at a
            // time.
            target.put(peeked);
            peeked = null;
            int more = receive(target);
            updateInterest();
            return state == State.CLOSED ? -1 : 1 + Math.max(0, more);
        }
        try {
            return handed == null ? channel.read(target) : handed.read(target);
        } catch (IOException e) {
            close("reading from " + remoteAddress + " failed: " + Reason.of(e));
            return -1;
        }
    }

    private void present(ByteBuffer bytes, boolean shared) {
        int needed = 0;
        int start = bytes.position();
        try {
            needed = input.present(bytes, handler);
        } catch (RuntimeException e) {
            handlerFailed(e);
        }
        if (state == State.CLOSED) {
            input.releaseBuffer();
            return;
        }
        int maxBytes = network.limits().inputMaxBytes();
        if (needed < 0 || needed > maxBytes) {
            log.info("Closing {}: a request needs {} bytes, the limit is {}.", remoteAddress, needed, maxBytes);
            close("a request needs " + needed + " bytes; the limit is " + maxBytes);
            return;
        }
        if (shared) {
            keepIfOpen(bytes);
        } else {
            input.trim(bytes.position() > start);
        }
    }

    private void keepIfOpen(ByteBuffer shared) {
        if (state == State.OPEN) {
            input.keep(shared);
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
        if (state == State.OPEN && input.unconsumed() != null) {
            present(input.unconsumed(), false);
            input.releaseSurplus();
        }
    }

    @Override
    public void handOver(ConnectionHandler next) {
        if (state != State.OPEN) {
            return;
        }
        callClosed(handler, "another handler has taken over");
        handler = next;
        notifyHandler(opened -> opened.onOpen(this));
        setReading(true);
        presentAgainDue = true;
        presentAgain();
        if (inputEnded && state == State.OPEN) {
            endInput();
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
        for (int done = 0, count; done < length && state == State.OPEN; done += count) {
            count = Math.min(length - done, SEND_AT_BYTES);
            append(source, offset + done, count);
        }
        queueFlush();
        network.limitBuffers();
    }

    /** Sends nothing early if the kernel is full, or if a socket loop writes, because no buffer would become free at once. */
    private void append(byte[] source, int offset, int length) {
        boolean wasShort = output.pendingBytes() < SEND_AT_BYTES;
        output.append(source, offset, length);
        if (wasShort && output.pendingBytes() >= SEND_AT_BYTES && !waitingForKernel && handed == null) {
            send();
        }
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
        if (state == State.CLOSED || state == State.LINGERING || (handed != null && handed.handOver(output))) {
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
        input.close();
        updateInterest();
        loop.schedule(LINGER_NANOS, () -> close(ALL_SENT));
    }

    @Override
    public void resetOnClose() {
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            log.debug("The connection to {} cannot be reset: {}", remoteAddress, Reason.of(e));
        }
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
        input.close();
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
            Invariant.rethrowViolation(e);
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
        Invariant.rethrowViolation(e);
        log.error("Closing {}: its handler threw an exception.", remoteAddress, e);
        close("its handler failed: " + e);
    }

    @Override
    public boolean isLocal() {
        try {
            return isLocal(channel.getRemoteAddress());
        } catch (IOException closed) {
            return false;
        }
    }

    static boolean isLocal(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? inet.getAddress().isLoopbackAddress()
                : address instanceof UnixDomainSocketAddress;
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    void updateInterest() {
        boolean wantsInput =
                state == State.LINGERING || (state == State.OPEN && reading && !inputEnded && !input.isWaiting());
        int interest = (wantsInput ? SelectionKey.OP_READ : 0) | (waitingForKernel ? SelectionKey.OP_WRITE : 0);
        if (wantsInput && peeked != null) {
            loop.execute(this::read); // no selector reports this byte
        }
        if (handed != null) {
            handed.want(wantsInput && peeked == null, waitingForKernel);
        } else if (key != null && key.isValid() && interest != key.interestOps()) {
            key.interestOps(interest);
        }
    }

    @Override
    public String toString() {
        return remoteAddress + " " + state;
    }
}
