package io.ringleader.net.tcp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * The socket of a {@link TcpConnection} that was handed to a {@link SocketLoop}. The socket loop makes the system calls,
 * which are most of the work for a command. The connection, its handler and its claims stay on the loop of the handlers.
 *
 * <ul>
 *   <li><b>Input.</b> The connection permits one read at a time. The socket loop reads into its {@link ReadAhead}, and
 *       the connection takes these bytes as if they came from the kernel.
 *   <li><b>Output.</b> The connection lends the first buffers of its {@link OutputQueue}, for one write at a time. The
 *       bytes count as pending until the socket loop reports that the kernel has taken them. Only a
 *       {@link ShortOutput} needs no report.
 *   <li><b>Without room</b> to read ahead or to lend, the connection makes the system call itself. So a socket loop
 *       never waits for memory.
 * </ul>
 *
 * <p>Each event passes through a {@link Mail}, which also publishes the fields that describe the event.
 */
final class HandedSocket implements Runnable, SelectorLoop.Pollable {
    private static final AtomicIntegerFieldUpdater<HandedSocket> PERMIT =
            AtomicIntegerFieldUpdater.newUpdater(HandedSocket.class, "permit");

    private static final int GIVEN = 0;
    private static final int NONE = 1;

    /** The socket is new, or had input without a permit. The socket loop polls for input only after a mail. */
    private static final int MISSED = 2;

    final ShortOutput shortOutput = new ShortOutput();

    private final TcpConnection connection;
    private final TcpNetwork network;
    private final SocketChannel channel;
    private final SocketLoop socketLoop;

    /** Whether the socket loop may read. The usual request needs no mail for this, and no change of the selector. */
    private volatile int permit = MISSED;

    // Created once, so that a request allocates nothing.
    private final Runnable write = this::write;
    private final Runnable onWritten = this::onWritten;
    private final Runnable writeShort = this::writeShort;
    private final Runnable pollInput = () -> poll(SelectionKey.OP_READ, true);

    // The last read and the last write.
    private long readPosition;
    private int readBytes;
    private IOException readFailure;
    private ByteBuffer[] lent;
    private long writtenBytes;
    private IOException writeFailure;

    /** Only the socket loop uses this field. */
    private SelectionKey key;

    // Only the loop of the handlers uses these fields.
    /** Whether a permit was given, and its read has not arrived. */
    private boolean isReading;

    /** Whether the socket loop has used its permit without reading, and the connection reads instead. */
    private boolean isOffering;

    private boolean isWatchingOutput;
    private boolean isClosed;
    /** Input that has arrived, and that the connection has not taken; null if there is none. */
    private ByteBuffer ahead;
    /** Whether {@link #ahead} is a copy. Otherwise it is a piece of the ring. */
    private boolean isKept;

    HandedSocket(TcpConnection connection, TcpNetwork network, SocketChannel channel, SocketLoop socketLoop) {
        this.connection = connection;
        this.network = network;
        this.channel = channel;
        this.socketLoop = socketLoop;
        socketLoop.sockets++;
        socketLoop.toSockets.add(this::register);
    }

    // ---- on the loop of the handlers

    /** Like {@link SelectionKey#interestOps(int)}. */
    void want(boolean input, boolean output) {
        if (isClosed) {
            return;
        }
        if (input && !isReading && isKept) {
            isReading = true;
            network.loop().execute(this::offerKept);
        } else if (input && !isReading) {
            isReading = true;
            if (PERMIT.getAndSet(this, GIVEN) == MISSED) {
                socketLoop.toSockets.add(pollInput);
            }
        }
        if (output && !isWatchingOutput && lent == null) {
            isWatchingOutput = true;
            socketLoop.toSockets.add(() -> poll(SelectionKey.OP_WRITE, true));
        }
    }

    /** Called when the socket loop has used its permit. */
    @Override
    public void run() {
        if (readBytes <= 0) {
            isOffering = true;
            connection.read(); // from the channel, because the ring was full or the input has ended
            isOffering = false;
        } else {
            ReadAhead ring = socketLoop.readAhead;
            ahead = ring.piece(readPosition, readBytes);
            offer();
            if (ahead != null) {
                isKept = !isClosed;
                ahead = isKept ? ring.keep(ahead) : null;
            }
            ring.release(readPosition + readBytes);
        }
        isReading = false;
        connection.updateInterest();
    }

    private void offerKept() {
        offer();
        isReading = false;
        connection.updateInterest();
    }

    /** Lets the connection read until it has taken all input that has arrived, or takes no more. */
    private void offer() {
        int left = Integer.MAX_VALUE;
        while (ahead != null && ahead.remaining() < left) {
            left = ahead.remaining();
            connection.read();
        }
    }

    /** Whether {@link #read} would return input that has already left the kernel. */
    boolean hasInput() {
        return ahead != null;
    }

    /**
     * Whether the connection may call {@link #read} now. Suppose the socket loop has read a piece that has not arrived
     * yet. If the connection read from the channel, later bytes would overtake this piece.
     */
    boolean mayRead() {
        return !isReading || isOffering || ahead != null;
    }

    /**
     * Forbids the socket loop to read, so that the connection may read from the channel itself. Returns false if it is too late:
     * the socket loop has read input that the connection has not handled yet. {@link #want} lets the socket loop read again.
     */
    boolean tryWithdrawPermit() {
        if (ahead != null || (isReading && !PERMIT.compareAndSet(this, GIVEN, NONE))) {
            return false;
        }
        isReading = false;
        return true;
    }

    /** Like {@link SocketChannel#read(ByteBuffer)}. */
    int read(ByteBuffer target) throws IOException {
        if (readFailure != null) {
            throw readFailure;
        }
        if (ahead == null) {
            return channel.read(target);
        }
        int count = Math.min(ahead.remaining(), target.remaining());
        target.put(target.position(), ahead, ahead.position(), count).position(target.position() + count);
        if (!ahead.position(ahead.position() + count).hasRemaining()) {
            dropInput();
        }
        return count;
    }

    private void dropInput() {
        if (isKept) {
            socketLoop.readAhead.drop(ahead);
        }
        ahead = null;
        isKept = false;
    }

    /** Returns whether the socket loop will report a write. If not, the connection writes what is still pending. */
    boolean handOver(OutputQueue output) {
        int shortBytes = output.handOverShort();
        if (shortBytes > 0) {
            network.countBytesOut(shortBytes);
            socketLoop.toSockets.add(writeShort);
        }
        if (lent == null && output.pendingBytes() > 0 && network.lendableBuffers() > 0) {
            lent = output.lend(network.lendableBuffers());
            network.countLent(lent, 1);
            socketLoop.toSockets.add(write);
        }
        return lent != null;
    }

    private void onWritten() {
        boolean isKernelFull = lent[lent.length - 1].hasRemaining();
        network.countLent(lent, -1);
        lent = null;
        connection.onWritten(writtenBytes, isKernelFull, writeFailure);
    }

    private void onWritable() {
        isWatchingOutput = false;
        connection.flush();
    }

    /**
     * Closes the socket on the socket loop, after a write that is under way. The connection counts as open until then,
     * because it still has its file descriptor.
     */
    void close() {
        isClosed = true;
        dropInput();
        socketLoop.sockets--;
        socketLoop.toSockets.add(() -> {
            SelectorLoop.closeQuietly(channel);
            socketLoop.toHandlers.add(() -> network.connectionClosed(connection));
        });
    }

    // ---- on the socket loop

    private void register() {
        try {
            key = channel.register(socketLoop.loop.selector(), 0, this);
        } catch (ClosedChannelException _) {
            socketLoop.toHandlers.add(() -> connection.close("its socket was closed"));
        }
    }

    private void poll(int operation, boolean on) {
        if (key != null && key.isValid()) {
            key.interestOps(on ? key.interestOps() | operation : key.interestOps() & ~operation);
        }
    }

    @Override
    public void onReady(SelectionKey readyKey) {
        int ready = readyKey.readyOps();
        if ((ready & SelectionKey.OP_WRITE) != 0 && writeShort()) {
            poll(SelectionKey.OP_WRITE, false);
            socketLoop.toHandlers.add(this::onWritable);
        }
        if ((ready & SelectionKey.OP_READ) == 0) {
            return;
        }
        if (PERMIT.compareAndSet(this, GIVEN, NONE)) {
            readAhead();
        } else if (PERMIT.compareAndSet(this, NONE, MISSED)) {
            poll(SelectionKey.OP_READ, false);
        }
    }

    private void readAhead() {
        readPosition = socketLoop.readAhead.position();
        try {
            readBytes = socketLoop.readAhead.read(channel, network.limits().readChunkBytes());
        } catch (IOException e) {
            readBytes = 0;
            readFailure = e;
        }
        socketLoop.toHandlers.add(this);
    }

    /** Returns whether no short output is left. If the kernel is full, the socket loop writes the rest later. */
    private boolean writeShort() {
        try {
            if (shortOutput.writeTo(channel, socketLoop.scratch)) {
                return true;
            }
            poll(SelectionKey.OP_WRITE, true);
        } catch (IOException e) {
            poll(SelectionKey.OP_WRITE, false);
            socketLoop.toHandlers.add(() -> connection.closeAfterWriteFailure(e));
        }
        return false;
    }

    private void write() {
        writtenBytes = 0;
        try {
            if (writeShort()) {
                writtenBytes = lent.length == 1 ? channel.write(lent[0]) : channel.write(lent);
            }
        } catch (IOException e) {
            writeFailure = e;
        }
        socketLoop.toHandlers.add(onWritten);
    }
}
