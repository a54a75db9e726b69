package io.ringleader.net.tcp;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Pace;
import io.ringleader.net.ConnectionHandler;
import java.nio.ByteBuffer;

/**
 * The input of one {@link TcpConnection}, and its claim on the memory for input. Only the loop of the network uses this
 * class.
 *
 * <p>The loop reads input into one buffer that all connections share, and the handler consumes it there. If the handler
 * leaves some bytes, only these are moved to a buffer of this connection. So an idle connection needs no buffer. Input
 * that is larger than one read, such as a value of a megabyte, is read directly into the buffer of this connection, so
 * that it is not copied repeatedly.
 *
 * <p>Before each read, the connection claims the buffer that it needs if the handler consumes nothing. If there is no
 * spare room, it reads only as much as the handler needs. If there is no room for that either, it waits.
 */
final class InputBuffer {
    private final TcpNetwork network;
    private final Budget.Claim claim;
    private final Pace pace = new Pace();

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
    /**
     * Whether the handler is running and may be reading {@link #input}. Then this buffer must not go back to the pool.
     */
    private boolean presenting;

    InputBuffer(TcpNetwork network, Budget.Waiter connection) {
        this.network = network;
        claim = network.inputBudget().orElseThrow().claim(connection);
    }

    int heldBytes() {
        return input == null ? 0 : input.remaining();
    }

    /** Returns whether the next read goes into the buffer that all connections share. */
    boolean fitsSharedBuffer() {
        return Math.max(heldBytes(), neededBytes) <= network.limits().readChunkBytes();
    }

    // ---- bytes

    ByteBuffer sharedBufferWithHeldInput() {
        ByteBuffer shared = network.sharedInput().clear();
        if (input != null) {
            shared.put(input);
            releaseBuffer();
        }
        return shared.flip();
    }

    /** Returns the buffer of this connection, with space for this many bytes, including its content. */
    ByteBuffer ownBuffer(int bytes) {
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
            releaseBuffer();
        }
        input = larger.flip();
        return input;
    }

    /** Returns the bytes that the handler has not consumed; null if there are none. */
    ByteBuffer unconsumed() {
        return input;
    }

    void onReceived(int bytes) {
        receivedBytes += bytes;
    }

    /** Lets the handler consume bytes. Returns how many bytes the handler needs before it can continue. */
    int present(ByteBuffer bytes, ConnectionHandler handler) {
        int start = bytes.position();
        presenting = true;
        try {
            neededBytes = handler.onBytes(bytes);
        } finally {
            presenting = false;
        }
        if (bytes.position() > start) {
            pace.reset();
            hasReleasedRoom = false;
        }
        return neededBytes;
    }

    /** Moves what the handler has left in the shared buffer, if anything, to a buffer of this connection. */
    void keep(ByteBuffer shared) {
        if (shared.hasRemaining()) {
            input = network.inputPool().take(shared.remaining());
            input.put(shared).flip();
        }
    }

    /** Called after the handler has seen the buffer of this connection. Releases the buffer if little is left in it. */
    void trim(boolean hasConsumed) {
        if (!input.hasRemaining()) {
            releaseBuffer();
        } else if (hasConsumed && input.remaining() <= input.capacity() / 4) {
            // Otherwise the first bytes of the next request would keep the whole buffer of a large value.
            fitInput();
        }
    }

    private void fitInput() {
        ByteBuffer larger = input;
        input = network.inputPool().take(larger.remaining()).put(larger).flip();
        network.inputPool().give(larger);
    }

    void releaseBuffer() {
        if (input != null && !presenting) {
            ByteBuffer released = input;
            input = null;
            network.inputPool().give(released);
        }
    }

    void close() {
        releaseBuffer();
        claim.release();
    }

    // ---- memory

    /**
     * Returns how many bytes this connection may have after the next read, including the bytes that it holds. Returns 0
     * if it has to wait for memory.
     */
    int claimRoom() {
        int heldBytes = heldBytes();
        int maxBytes = network.limits().inputMaxBytes();
        int chunkBytes = network.limits().readChunkBytes();
        if (fitsSharedBuffer() && claim.growIfSpare(claimFor(heldBytes + chunkBytes))) {
            return heldBytes + chunkBytes;
        }
        // Suppose a client announces a value of 1 MB, but sends only the beginning. The buffer gets the announced size
        // only when a whole chunk has come, so that an announcement alone takes little memory.
        int wantedBytes = neededBytes > heldBytes ? neededBytes : (int) Math.min(maxBytes, 2L * heldBytes);
        wantedBytes = heldBytes < chunkBytes ? Math.min(wantedBytes, chunkBytes) : wantedBytes;
        if (!claim.grow(claimFor(wantedBytes), Budget.ANY)) {
            return 0;
        }
        return network.inputPool().capacityFor(wantedBytes);
    }

    private long claimFor(int bytes) {
        return bytes <= TcpNetwork.INPUT_BUFFER_MIN_BYTES
                ? 0
                : network.inputPool().capacityFor(bytes);
    }

    boolean isWaiting() {
        return claim.isWaiting();
    }

    void stopWaiting() {
        claim.stopWaiting();
    }

    void onGranted() {
        pace.reset();
    }

    void releaseSurplus() {
        claim.shrink(input == null ? 0 : claimFor(input.capacity()));
    }

    /**
     * Called at intervals while other connections wait. If nothing has arrived since the last call, releases the room
     * for the rest of the request. It does so once for each request: waiting for the room again restarts the
     * {@link Pace}, so a client that sends a trickle would otherwise never count as stalled.
     */
    void releaseUnusedRoom(boolean reading) {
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

    /** Returns whether this connection holds memory for a request whose rest does not come. */
    boolean checkStalled(boolean reading, long nowNanos, Budget budget) {
        if (claim.bytes() == 0 || claim.isWaiting() || !reading) {
            pace.reset();
            return false;
        }
        return pace.checkStalled(receivedBytes, nowNanos, budget);
    }
}
