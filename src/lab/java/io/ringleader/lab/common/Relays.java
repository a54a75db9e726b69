package io.ringleader.lab.common;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Passes TCP connections on, delays all bytes in both directions, and may limit the bandwidth. This works for any program, and
 * needs neither root nor the kernel's netem. Any thread may use this class.
 */
public final class Relays implements AutoCloseable {
    private static final int READ_BYTES = 64 << 10;
    /** Small pieces let the connections take turns on a limited link. */
    private static final int LIMITED_READ_BYTES = 4 << 10;

    private static final int PIECES_MAX = 1_024;
    private static final long LATE_NANOS = 20_000_000;

    /** @param bytes empty at the end of the connection */
    private record Piece(long dueNanos, byte[] bytes) {}

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
    private final Direction toServers = new Direction();
    private final Direction toCallers = new Direction();
    private volatile long delayNanos;
    private volatile long bitsPerSecond;

    /** One direction of the link that all connections share. */
    private final class Direction {
        private long busyUntilNanos = System.nanoTime();
        private long bytes;

        /** Returns when the link has sent the earlier bytes and these bytes. */
        synchronized long transmit(int length) {
            long rate = bitsPerSecond;
            long nowNanos = System.nanoTime();
            bytes += length;
            // The link makes up for a thread that has woken up late.
            busyUntilNanos += Math.max(0, nowNanos - LATE_NANOS - busyUntilNanos);
            busyUntilNanos += rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(Byte.SIZE) * length / rate;
            return busyUntilNanos;
        }

        synchronized long bytes() {
            return bytes;
        }
    }

    /** Limits the bandwidth of all connections together, in each direction. At first, and with 0, there is no limit. */
    public void limitTo(long rate) {
        bitsPerSecond = rate;
    }

    /** Returns how many bytes the callers have sent. */
    public long bytesToServers() {
        return toServers.bytes();
    }

    /** Sets the delay each way, also for open connections. At first, there is no delay. */
    public void delayBy(long nanos) {
        delayNanos = nanos;
    }

    /**
     * Listens at {@code from}, and connects each caller to {@code to}. Returns the address at which it listens.
     *
     * @param from with port 0 for any free port
     */
    public InetSocketAddress add(InetSocketAddress from, InetSocketAddress to) throws IOException {
        ServerSocket listener = new ServerSocket();
        listeners.add(listener);
        listener.setReuseAddress(true);
        listener.bind(from);
        inBackground(() -> {
            while (!listener.isClosed()) {
                connect(listener.accept(), to);
            }
        });
        return new InetSocketAddress(from.getAddress(), listener.getLocalPort());
    }

    private void connect(Socket near, InetSocketAddress to) throws IOException {
        try {
            Socket far = new Socket(to.getAddress(), to.getPort());
            pass(near, far, toServers);
            pass(far, near, toCallers);
        } catch (IOException _) {
            near.close(); // the node does not run
        }
    }

    private void pass(Socket source, Socket target, Direction link) throws IOException {
        target.setTcpNoDelay(true);
        BlockingQueue<Piece> pieces = new LinkedBlockingQueue<>(PIECES_MAX);
        inBackground(() -> {
            byte[] buffer = new byte[READ_BYTES];
            try {
                for (int length; (length = source.getInputStream().read(buffer, 0, readBytes())) > 0; ) {
                    waitUntil(link.transmit(length));
                    pieces.put(new Piece(System.nanoTime() + delayNanos, Arrays.copyOf(buffer, length)));
                }
            } finally {
                pieces.put(new Piece(System.nanoTime() + delayNanos, new byte[0]));
            }
        });
        inBackground(() -> {
            try (source;
                    target) {
                for (Piece piece = pieces.take(); piece.bytes().length > 0; piece = pieces.take()) {
                    waitUntil(piece.dueNanos());
                    target.getOutputStream().write(piece.bytes());
                }
            }
        });
    }

    private int readBytes() {
        return bitsPerSecond == 0 ? READ_BYTES : LIMITED_READ_BYTES;
    }

    private static void waitUntil(long dueNanos) {
        while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
    }

    private static void inBackground(Work work) {
        Thread.ofPlatform().daemon().name("delayed-link").start(() -> {
            try {
                work.run();
            } catch (IOException | InterruptedException _) {
                // a socket was closed, which ends this work
            }
        });
    }

    /** Refuses connections to the address that was added last, as the host of a dead process does. */
    public void refuseLast() throws IOException {
        listeners.getLast().close();
    }

    /** Accepts no more connections. Open connections end when their servers end. */
    @Override
    public void close() {
        for (ServerSocket listener : listeners) {
            try {
                listener.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        listeners.clear();
    }
}
