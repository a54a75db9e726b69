package io.ringleader.lab.sim;

import io.ringleader.loop.Loop;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** One end of a connection of a {@link VirtualWorld}. */
final class VirtualConnection implements Connection, Keeper {
    /** How many bytes can be under way in each direction: in the kernels of both sides, and on the wire. */
    static final int WINDOW_BYTES = 64 << 10;

    private static final int PIECE_MAX_BYTES = 16 << 10;
    private static final int SMALL_PIECE_MAX_BYTES = 100;
    private static final long LINGER_NANOS = 1_000_000_000L;

    private final VirtualWorld world;
    private final VirtualProcess process;
    private final Loop loop;
    private final long outputMaxBytes;
    private final String remoteAddress;
    private final Supplier<ConnectionHandler> handlers;
    private ConnectionHandler handler;
    private VirtualConnection other;

    /** Bytes that were written but not yet taken by the kernel. */
    private final ArrayDeque<ByteBuffer> output = new ArrayDeque<>();

    private long outputBytes;
    /** The number of bytes that the kernel has taken but the other side has not yet read. */
    private long inTransitBytes;
    /** Packets that wait because the link is cut or an earlier packet is lost. */
    private final ArrayDeque<Runnable> stuck = new ArrayDeque<>();

    /** Whether a packet was too large for the link. The link drops it at every attempt, so all later bytes wait. */
    private boolean lostPacket;

    private long lastArrivalNanos;
    private boolean flushDue;

    /** Bytes that have arrived but were not yet read. */
    private final ArrayDeque<byte[]> received = new ArrayDeque<>();
    /** Begins with the {@link #heldBytes} bytes that this end has read, but that the handler has not consumed yet. */
    private byte[] held = new byte[0];

    private int heldBytes;
    /** How many bytes the handler needs to continue, as far as it knows. */
    private int neededBytes;

    private boolean reading = true;
    /** How many unread bytes the kernel takes for this end. If this end stops reading, its buffer may be full. */
    private int windowBytes = WINDOW_BYTES;

    private boolean presentAgainDue;
    private boolean readDue;
    private boolean endArrived;
    private boolean inputEnded;
    private boolean closing;
    private boolean halfClosed;
    private boolean endSent;
    private boolean closed;
    private boolean resetsOnClose;

    /** When the last piece has arrived, by the clock of this end; empty if none has since {@link #forgetGaps}. */
    private OptionalLong receivedNanos = OptionalLong.empty();

    private long longestGapNanos;

    VirtualConnection(VirtualWorld world, VirtualWorld.Endpoint end, String remoteAddress) {
        this.world = world;
        this.remoteAddress = remoteAddress;
        process = end.process();
        loop = end.loop();
        outputMaxBytes = end.outputMaxBytes();
        handlers = end.handlers();
    }

    void join(VirtualConnection otherEnd) {
        other = otherEnd;
        otherEnd.other = this;
    }

    VirtualProcess process() {
        return process;
    }

    /** Unsent output does not count, because a real connection keeps it outside the heap. */
    @Override
    public Iterable<?> kept() {
        return handler == null ? List.of(held) : List.of(held, handler);
    }

    void open() {
        world.opened(this);
        loop.execute(() -> {
            handler = handlers.get();
            handler.onOpen(this);
        });
    }

    // ---- output

    @Override
    public void write(byte[] source, int offset, int length) {
        if (closing || closed || length == 0) {
            return;
        }
        if (outputBytes + length > outputMaxBytes) {
            close("it did not read its output: more than " + outputMaxBytes + " bytes were pending");
            return;
        }
        output.add(ByteBuffer.wrap(Arrays.copyOfRange(source, offset, offset + length)));
        outputBytes += length;
        flushSoon();
    }

    @Override
    public long pendingOutputBytes() {
        return outputBytes;
    }

    private void flushSoon() {
        if (!flushDue && process.isAlive()) {
            flushDue = true;
            loop.execute(this::flush);
        }
    }

    private void flush() {
        flushDue = false;
        if (closed) {
            return;
        }
        boolean hadOutput = outputBytes > 0;
        if (hadOutput) {
            world.countSocketWrite();
        }
        while (outputBytes > 0 && inTransitBytes < other.windowBytes) {
            lostPacket |= world.loses(process, other.process, outputBytes);
            byte[] piece = nextPiece();
            inTransitBytes += piece.length;
            arrive(piece.length, () -> other.receive(piece));
        }
        if (outputBytes > 0) {
            return;
        }
        if (closing || halfClosed) {
            sendEnd();
        } else if (hadOutput) {
            handler.onOutputDrained();
        }
    }

    private byte[] nextPiece() {
        ByteBuffer first = output.peek();
        int most = Math.min(first.remaining(), PIECE_MAX_BYTES);
        // Each piece costs events, so only some pieces end at a random byte.
        int bytes = switch (world.random().nextInt(8)) {
            case 0 -> 1 + world.random().nextInt(Math.min(most, SMALL_PIECE_MAX_BYTES));
            case 1 -> 1 + world.random().nextInt(most);
            default -> most;
        };
        byte[] piece = new byte[bytes];
        first.get(piece);
        outputBytes -= piece.length;
        if (!first.hasRemaining()) {
            output.poll();
        }
        return piece;
    }

    /**
     * Sends a packet now, and runs the task when the packet arrives at the other end. Packets arrive in the order in
     * which they were sent.
     */
    private void arrive(int bytes, Runnable what) {
        long now = world.monotonicNanos();
        long arrival = now + world.latencyNanos() + world.transmit(process, other.process, bytes);
        lastArrivalNanos = lastArrivalNanos == 0 || arrival - lastArrivalNanos > 0 ? arrival : lastArrivalNanos;
        world.at(lastArrivalNanos - now, null, () -> {
            if (lostPacket || !stuck.isEmpty() || world.holdsBack(process, other.process)) {
                stuck.add(what);
                world.addStuck(this);
            } else {
                what.run();
            }
        });
    }

    /** Returns the longest time between two pieces of the output, as the other end has seen it. */
    long longestGapNanos() {
        return other.longestGapNanos;
    }

    void forgetGaps() {
        other.receivedNanos = OptionalLong.empty();
        other.longestGapNanos = 0;
    }

    /** Called when the link may work again. Delivers the waiting packets. Returns whether no packet waits any more. */
    boolean release() {
        while (!lostPacket && !stuck.isEmpty() && !world.holdsBack(process, other.process)) {
            stuck.poll().run();
        }
        return stuck.isEmpty();
    }

    // ---- input

    private void receive(byte[] piece) {
        world.traceBytes(piece);
        long nowNanos = process.clock.monotonicNanos();
        longestGapNanos = Math.max(longestGapNanos, nowNanos - receivedNanos.orElse(nowNanos));
        receivedNanos = OptionalLong.of(nowNanos);
        if (!closed && !(other.closed && other.resetsOnClose)) {
            received.add(piece);
            readSoon();
        }
    }

    private void receiveEnd() {
        endArrived = true;
        readSoon();
    }

    private void readSoon() {
        if (!readDue && !closed && process.isAlive()) {
            readDue = true;
            loop.execute(this::read);
        }
    }

    private void read() {
        readDue = false;
        if (closed || !reading) {
            return;
        }
        int count = 0;
        for (byte[] piece : received) {
            count += piece.length;
        }
        if (count > 0) {
            if (heldBytes + count > held.length) {
                held = Arrays.copyOf(held, Math.max(heldBytes + count, neededBytes));
            }
            for (byte[] piece : received) {
                System.arraycopy(piece, 0, held, heldBytes, piece.length);
                heldBytes += piece.length;
            }
            received.clear();
            other.inTransitBytes -= count;
            other.flushIfWaiting();
            present();
        }
        // The handler must see all bytes before it learns of the end. If presentAgain is due, it first presents the
        // bytes that the handler has left unread, and then calls this method again.
        if (endArrived && received.isEmpty() && reading && !presentAgainDue && !closed && !inputEnded) {
            inputEnded = true;
            endInput();
        }
    }

    private void flushIfWaiting() {
        if (outputBytes > 0 && !closed) {
            flushSoon();
        }
    }

    private void present() {
        if (closing) {
            held = new byte[0];
            heldBytes = 0;
            return;
        }
        byte[] presented = held;
        ByteBuffer in = ByteBuffer.wrap(presented, 0, heldBytes);
        neededBytes = handler.onBytes(in);
        if (in.position() == 0) {
            return;
        }
        held = Arrays.copyOfRange(presented, in.position(), heldBytes);
        heldBytes = held.length;
        // A real network uses the buffer again. So overwrite the buffer here. If a handler has kept the buffer instead
        // of a copy of the bytes, it then finds wrong bytes.
        Arrays.fill(presented, (byte) '#');
    }

    private void endInput() {
        if (closing && endSent) {
            close("this side had said all");
        } else if (!closing && !handler.onInputEnded()) {
            closeAfterOutput();
        }
    }

    @Override
    public boolean hasUnreadInput() {
        return !closing && !received.isEmpty();
    }

    @Override
    public void setReading(boolean on) {
        if (on == reading) {
            return;
        }
        reading = on;
        windowBytes = on || world.random().nextBoolean() ? WINDOW_BYTES : 1;
        if (on && !presentAgainDue) {
            presentAgainDue = true;
            loop.execute(this::presentAgain);
        }
    }

    private void presentAgain() {
        presentAgainDue = false;
        if (reading && !closed && heldBytes > 0) {
            present();
        }
        read();
    }

    @Override
    public void handOver(ConnectionHandler next) {
        if (!closed && !closing) {
            handler.onClosed("another handler has taken over");
            handler = next;
            next.onOpen(this);
            inputEnded = false;
            setReading(true);
            presentAgain();
        }
    }

    // ---- closing

    @Override
    public void closeAfterOutput() {
        if (!closing && !closed) {
            closing = true;
            reading = true; // to drop later bytes
            flushSoon();
        }
    }

    /** Closes this end for writing only: the other end reads all written bytes, and can still answer. */
    void endOutput() {
        halfClosed = true;
        flushSoon();
    }

    private void sendEnd() {
        if (!endSent) {
            endSent = true;
            arrive(0, other::receiveEnd);
        }
        if (closing && inputEnded) {
            close("this side had said all");
        } else if (closing) {
            loop.schedule(LINGER_NANOS, () -> close("this side had said all"));
        }
    }

    @Override
    public void resetOnClose() {
        resetsOnClose = true;
    }

    @Override
    public void close(String reason) {
        if (closed) {
            return;
        }
        vanish();
        arrive(0, () -> other.closeFromAfar("closed by the other end"));
        loop.execute(() -> handler.onClosed(reason));
    }

    private void closeFromAfar(String reason) {
        if (process.isAlive()) {
            loop.execute(() -> {
                read(); // bytes that arrived earlier
                close(reason);
            });
        }
    }

    /** Ends the connection because the process of this end was killed. */
    void kill() {
        vanish();
        arrive(0, () -> other.closeFromAfar("connection reset"));
    }

    /** Ends both sides. All bytes in flight are lost. */
    void lose() {
        for (VirtualConnection end : new VirtualConnection[] {this, other}) {
            if (!end.closed) {
                end.vanish();
                end.loop.execute(() -> end.handler.onClosed("connection reset"));
            }
        }
    }

    boolean hasRefusedClient() {
        return other.process.hasCheckedClients() && process.refusesClients.getAsBoolean();
    }

    boolean isBetween(String one, String another) {
        String here = process.host();
        String there = other.process.host();
        return (here.equals(one) && there.equals(another)) || (here.equals(another) && there.equals(one));
    }

    private void vanish() {
        closed = true;
        output.clear();
        outputBytes = 0;
        received.clear();
        world.closed(this);
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }
}
