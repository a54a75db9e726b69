package io.ringleader.lab.compare;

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
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Makes processes on one machine seem to be in different availability zones, with the disks of a cloud. A proxy delays all
 * bytes in both directions, and strace delays each sync. Both work for any program, and need no root.
 */
final class Delays {
    /** The port of a proxy is this much higher than the port of its server. */
    private static final int PORT_SHIFT = 2_000;

    private static final int READ_BYTES = 64 << 10;
    private static final int PIECES_MAX = 1_024;

    /** @param bytes empty at the end of the connection */
    private record Piece(long dueNanos, byte[] bytes) {}

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final long delayNanos;
    private final long syncNanos;
    private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();

    /** @param delayNanos of each link, each way */
    Delays(long delayNanos, long syncNanos) {
        this.delayNanos = delayNanos;
        this.syncNanos = syncNanos;
    }

    static Delays none() {
        return new Delays(0, 0);
    }

    /** Returns a command that runs this command as the same process, but with delayed syncs. */
    List<String> withSlowSyncs(List<String> command) {
        // strace stops a thread at every system call until the thread makes a traced call. So two calls are traced that
        // the threads of C, Java and Go make at their start.
        String strace =
                "strace -D -f --seccomp-bpf -qq -o /dev/null -e trace=fsync,fdatasync,set_robust_list,sigaltstack"
                        + " -e inject=fsync,fdatasync:delay_exit=" + syncNanos / 1_000;
        return syncNanos == 0
                ? command
                : Stream.concat(Stream.of(strace.split(" ")), command.stream()).toList();
    }

    /** Returns the address at which other zones reach the server. */
    InetSocketAddress fromAfar(InetSocketAddress server) throws IOException {
        if (delayNanos == 0) {
            return server;
        }
        InetSocketAddress proxy = new InetSocketAddress(server.getAddress(), server.getPort() + PORT_SHIFT);
        add(proxy, server);
        return proxy;
    }

    private void add(InetSocketAddress from, InetSocketAddress to) throws IOException {
        ServerSocket listener = new ServerSocket();
        listeners.add(listener);
        listener.setReuseAddress(true);
        listener.bind(from);
        inBackground(() -> {
            while (!listener.isClosed()) {
                connect(listener.accept(), to);
            }
        });
    }

    private void connect(Socket near, InetSocketAddress to) throws IOException {
        try {
            Socket far = new Socket(to.getAddress(), to.getPort());
            pass(near, far);
            pass(far, near);
        } catch (IOException e) {
            near.close(); // the node does not run
        }
    }

    private void pass(Socket source, Socket target) throws IOException {
        target.setTcpNoDelay(true);
        BlockingQueue<Piece> pieces = new LinkedBlockingQueue<>(PIECES_MAX);
        inBackground(() -> {
            byte[] buffer = new byte[READ_BYTES];
            try {
                for (int length; (length = source.getInputStream().read(buffer)) > 0; ) {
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
                    while (piece.dueNanos() - System.nanoTime() > 0) {
                        LockSupport.parkNanos(piece.dueNanos() - System.nanoTime());
                    }
                    target.getOutputStream().write(piece.bytes());
                }
            }
        });
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException | InterruptedException e) {
                        // a socket was closed, which ends this work
                    }
                },
                "delayed-link");
        thread.setDaemon(true);
        thread.start();
    }

    /** Refuses connections to the address that was added last, as the host of a dead process does. */
    void refuseLast() throws IOException {
        listeners.get(listeners.size() - 1).close();
    }

    /** Accepts no more connections. Open connections end when their servers end. */
    void closeLinks() {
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
