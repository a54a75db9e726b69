package io.ringleader.lab.sim;

import io.ringleader.cli.client.Outside;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * The place where an operator runs a real command, such as {@code backup}, against a simulated cluster. While the
 * command waits for a socket or sleeps, the simulated world runs. So only the main flow of a run may use a terminal,
 * and no event of the world.
 */
public final class Terminal implements Outside {
    /** Thrown into the command when its time is over. */
    public static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** What the command has said about its waits. */
    public final List<String> notes = new ArrayList<>();

    private final SimCluster cluster;
    private long killedMillis;
    private final List<BlockingSocket> sockets = new ArrayList<>();

    /** @param millis after this time, the operator kills the command */
    public Terminal(SimCluster cluster, long millis) {
        this.cluster = cluster;
        killAfter(millis);
    }

    public void killAfter(long millis) {
        killedMillis = cluster.nowMillis() + millis;
    }

    private boolean await(BooleanSupplier condition, long millis) {
        boolean holds = cluster.world().runUntil(condition, Math.min(millis, killedMillis - cluster.nowMillis()));
        if (cluster.nowMillis() >= killedMillis) {
            sockets.forEach(BlockingSocket::close); // as the operating system does
            throw new Killed();
        }
        return holds;
    }

    @Override
    public Socket socket() {
        try {
            BlockingSocket socket = new BlockingSocket();
            sockets.add(socket);
            return socket;
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void sleep(long millis) {
        await(() -> false, millis);
    }

    @Override
    public void start(String name, Runnable task) {
        task.run();
    }

    @Override
    public void say(String note) {
        notes.add(note);
        cluster.note("the command says: " + note);
    }

    @Override
    public Random random() {
        return cluster.world().random();
    }

    @Override
    public long monotonicNanos() {
        return cluster.world().monotonicNanos();
    }

    @Override
    public long wallMillis() {
        return MachineClock.WALL_ORIGIN_MILLIS + cluster.nowMillis();
    }

    /** A simulated connection with the methods of a socket. It reads only while the command waits for bytes. */
    private final class BlockingSocket extends Socket implements ConnectionHandler {
        private ByteBuffer received = ByteBuffer.allocate(0);
        private Connection connection;
        private boolean isOver;
        private int timeoutMillis;

        BlockingSocket() throws SocketException {
            super((SocketImpl) null);
        }

        @Override
        public void connect(SocketAddress address, int millis) throws IOException {
            cluster.clientHost().connect((InetSocketAddress) address, this);
            if (!await(() -> connection != null || isOver, millis)) {
                throw new SocketTimeoutException("Connect timed out");
            } else if (connection == null) {
                throw new SocketException("no connection");
            }
        }

        @Override
        public void setSoTimeout(int millis) {
            timeoutMillis = millis;
        }

        @Override
        public int getSoTimeout() {
            return timeoutMillis;
        }

        @Override
        public InputStream getInputStream() {
            return new InputStream() {
                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                }

                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    connection.setReading(!received.hasRemaining());
                    if (!await(() -> received.hasRemaining() || isOver, timeoutMillis)) {
                        throw new SocketTimeoutException("Read timed out");
                    }
                    int count = Math.min(length, received.remaining());
                    received.get(target, offset, count);
                    return count == 0 && length > 0 ? -1 : count;
                }
            };
        }

        @Override
        public OutputStream getOutputStream() {
            return new OutputStream() {
                @Override
                public void write(int one) {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] source, int offset, int length) {
                    connection.write(source, offset, length);
                }
            };
        }

        @Override
        public void close() {
            isOver = true;
            if (connection != null) {
                connection.close("the command is done");
            }
        }

        @Override
        public void onOpen(Connection opened) {
            connection = opened;
            if (isOver) {
                close();
            }
        }

        @Override
        public int onBytes(ByteBuffer in) {
            received = ByteBuffer.allocate(received.remaining() + in.remaining())
                    .put(received)
                    .put(in)
                    .flip();
            connection.setReading(false);
            return 0;
        }

        @Override
        public void onOutputDrained() {
            // The output has no limit.
        }

        @Override
        public void onClosed(String reason) {
            isOver = true;
        }
    }
}
