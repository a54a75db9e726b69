package io.ringleader.net.tcp;

import io.ringleader.budget.Budget;
import io.ringleader.loop.Reason;
import io.ringleader.loop.SystemClock;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.ListenAddress;
import io.ringleader.net.Network;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts and makes connections over TCP and unix sockets, which a {@link SelectorLoop} handles. Several networks may
 * use the same loop, but each network has its own limits. So even if clients use up all connections of their network,
 * the other nodes can still connect. Only the loop of the network uses this class.
 *
 * <p>A network may have <i>socket loops</i>, which read and write the accepted sockets ({@link HandedSocket}).
 */
public final class TcpNetwork implements Network {
    private static final Logger log = LoggerFactory.getLogger(TcpNetwork.class);

    /** An input buffer of this size is a part of the memory of its connection, so it does not count in the budget. */
    static final int INPUT_BUFFER_MIN_BYTES = 512;

    private static final int OUTPUT_BUFFER_MIN_BYTES = 2 << 10;
    private static final int ACCEPT_BACKLOG = 1024;
    private static final int REFUSALS_MAX = 64;
    private static final int PRIVILEGED_PORTS = 1024;
    /**
     * If there are too many connections, the network sends refusals to new clients. Each refusal needs a file
     * descriptor for a moment, so the number of refusals at the same time has a limit, too. This limit is the number of
     * allowed connections divided by this constant, plus 1, but never more than {@link #REFUSALS_MAX}.
     */
    private static final int CONNECTIONS_PER_REFUSAL = 8;
    /**
     * The most chunks of input that the loop reads from all connections in one turn, so that other work on a busy loop
     * does not wait for long.
     */
    private static final int READ_CHUNKS_PER_TURN = 16;
    /**
     * Even if the limit for the turn ({@link #READ_CHUNKS_PER_TURN}) is reached, the loop reads up to this many bytes
     * from each further connection. The selector always reports the connections in the same order. So without this
     * exception, the first connections could use up the limit in each turn, and the last ones would never be read.
     */
    private static final int READ_MIN_BYTES = 512;

    /** How many bytes a socket loop may read ahead. A higher limit would delay the loop of the handlers. */
    private static final int READ_AHEAD_MAX_BYTES = 256 << 10;
    /** Buffers that are lent to socket loops may take 1 / LENT_SHARE of the memory for output. */
    private static final int LENT_SHARE = 8;

    private final SelectorLoop loop;
    private final HostNames hostNames;
    private final List<SocketLoop> socketLoops;
    private final Set<TcpConnection> connections = new LinkedHashSet<>();
    private final NetLimits limits;
    private final byte[] refusal;
    private final List<InetSocketAddress> boundAddresses = new CopyOnWriteArrayList<>();

    private final Budget inputBudget;
    private final BufferPool inputPool;
    private final BufferPool outputPool;
    private final ByteBuffer sharedInput;

    /** Connections that are being refused. */
    private int refusals;

    /** The size of the output buffers that socket loops are sending. */
    private long lentBytes;

    private long turn;
    private int turnReads;
    private int lastTurnReads;
    private long turnBytesIn;

    // Only the loop writes these counters. They are volatile so that any thread may read them.
    private volatile int connectionsCurrent;
    private volatile long connectionsTotal;
    private volatile long connectionsRejected;
    private volatile long acceptPauses;
    private volatile long readsCutShort;
    private volatile long bytesIn;
    private volatile long bytesOut;
    private volatile long writes;

    /** @param refusal sent to a client when there are too many connections; may be empty */
    public TcpNetwork(SelectorLoop loop, NetLimits limits, byte[] refusal) {
        this(loop, limits, refusal, List.of());
    }

    /**
     * Creates a network with socket loops. It needs no more memory than without them, because their rings take the place
     * of pooled buffers. The socket loops must run as long as {@code loop} does.
     */
    public TcpNetwork(SelectorLoop loop, NetLimits limits, byte[] refusal, List<SelectorLoop> forSockets) {
        this.loop = Objects.requireNonNull(loop, "loop");
        hostNames = new HostNames(loop);
        this.limits = Objects.requireNonNull(limits, "limits");
        this.refusal = refusal.clone();
        inputBudget = new Budget(limits.input(), loop, limits.maxWaitNanos());
        inputBudget.whileShort(this::closeUnfinished);
        int ringBytes =
                (int) Math.min(READ_AHEAD_MAX_BYTES, limits.pooledMaxBytes() / 2 / Math.max(1, forSockets.size()));
        socketLoops = forSockets.stream()
                .map(each -> new SocketLoop(each, loop, ringBytes))
                .toList();
        long pooledBytes = limits.pooledMaxBytes() - (long) ringBytes * socketLoops.size();
        inputPool = new BufferPool(false, INPUT_BUFFER_MIN_BYTES, pooledBytes);
        outputPool = new BufferPool(true, Math.min(OUTPUT_BUFFER_MIN_BYTES, limits.outputChunkBytes()), pooledBytes);
        sharedInput = ByteBuffer.allocate(2 * limits.readChunkBytes());
        loop.add(this);
    }

    @Override
    public void listen(InetSocketAddress address, Supplier<ConnectionHandler> handlers) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            channel.bind(ListenAddress.exactly(address), ACCEPT_BACKLOG);
            accept(channel, handlers, () -> {});
            boundAddresses.add((InetSocketAddress) channel.getLocalAddress());
            warnIfOnlyLocal(address);
        } catch (IOException | RuntimeException e) {
            SelectorLoop.closeQuietly(channel);
            throw new IOException("Cannot listen at " + describe(address) + ": " + Reason.of(e) + hint(address, e), e);
        }
    }

    /**
     * Logs a warning if this machine resolves the host name in the configuration to a loopback address. Then the node
     * listens only for processes on this machine, and other machines cannot connect. For example, Debian and Ubuntu
     * write the machine's own name with the address 127.0.1.1 into /etc/hosts.
     */
    private static void warnIfOnlyLocal(InetSocketAddress address) {
        String host = address.getHostString();
        String number = address.getAddress().getHostAddress();
        if (address.getAddress().isLoopbackAddress() && !host.equals(number) && !host.startsWith("localhost")) {
            log.warn(
                    "The host name {} means {} on this machine, so no other machine can connect to port {}. If others have"
                            + " to connect, set client_listen or peer_listen to 0.0.0.0:{}.",
                    host,
                    number,
                    address.getPort(),
                    address.getPort());
        }
    }

    private static String hint(InetSocketAddress address, Exception failure) {
        String reason = Reason.of(failure);
        if (address.getPort() < PRIVILEGED_PORTS && reason.contains("Permission denied")) {
            return " (ports below " + PRIVILEGED_PORTS + " are for privileged processes)";
        }
        return reason.contains("Cannot assign requested address")
                ? " (this machine does not have that address: set client_listen or peer_listen)"
                : "";
    }

    @Override
    public void listen(Path socket, Set<PosixFilePermission> permissions, Supplier<ConnectionHandler> handlers)
            throws IOException {
        try {
            ServerSocketChannel channel = LocalSockets.bind(socket, permissions, ACCEPT_BACKLOG);
            accept(channel, handlers, () -> LocalSockets.delete(socket));
        } catch (IOException e) {
            throw new IOException("Cannot listen at " + socket + ": " + Reason.of(e), e);
        }
    }

    private void accept(ServerSocketChannel channel, Supplier<ConnectionHandler> handlers, Closeable atEnd)
            throws IOException {
        channel.configureBlocking(false);
        SelectionKey key = channel.register(loop.selector(), SelectionKey.OP_ACCEPT);
        key.attach(new Acceptor(this, channel, key, handlers, atEnd));
    }

    @Override
    public void stopListening() {
        loop.requireLoopThread();
        for (SelectionKey key : List.copyOf(loop.selector().keys())) {
            if (key.attachment() instanceof Acceptor acceptor && acceptor.isOf(this)) {
                acceptor.accept(ACCEPT_BACKLOG + 1); // Linux queues one connection more than the backlog
                acceptor.close();
            }
        }
    }

    /**
     * Returns the addresses at which this network listens, in the order of the calls to {@link #listen}. If port 0 was
     * requested, the address has the port that the kernel has chosen.
     */
    public List<InetSocketAddress> boundAddresses() {
        return List.copyOf(boundAddresses);
    }

    /** {@inheritDoc} If the address is a host name, each call looks it up again, on a separate thread. */
    @Override
    public void connect(InetSocketAddress address, ConnectionHandler handler) {
        loop.requireLoopThread();
        if (!address.isUnresolved()) {
            connectResolved(address, handler);
            return;
        }
        hostNames.resolve(address, resolved -> connectResolved(resolved, handler));
    }

    @Override
    public void connectInTurn(InetSocketAddress address, int turn, ConnectionHandler handler) {
        loop.requireLoopThread();
        if (address.isUnresolved()) {
            hostNames.resolveInTurn(address, turn, resolved -> connectResolved(resolved, handler));
        } else {
            connectResolved(address, handler);
        }
    }

    private void connectResolved(InetSocketAddress address, ConnectionHandler handler) {
        if (address.isUnresolved()) {
            TcpConnection.callClosed(handler, "cannot connect to " + describe(address) + ": the host name is unknown");
            return;
        }
        SocketChannel channel = null;
        try {
            channel = SocketChannel.open();
            configure(channel);
            TcpConnection connection = new TcpConnection(this, channel, handler, false, describe(address));
            boolean connected = channel.connect(address);
            connection.setKey(channel.register(loop.selector(), connected ? 0 : SelectionKey.OP_CONNECT, connection));
            connections.add(connection);
            if (connected) {
                loop.execute(connection::open);
            } else {
                long timeoutNanos = limits.connectTimeoutMillis() * 1_000_000L;
                loop.schedule(timeoutNanos, () -> connection.connectTimedOut(limits.connectTimeoutMillis()));
            }
        } catch (IOException | RuntimeException e) {
            SelectorLoop.closeQuietly(channel);
            String reason = "cannot connect to " + describe(address) + ": " + Reason.of(e);
            loop.execute(() -> {
                if (TcpConnection.isRefusal(e)) {
                    handler.onRefused();
                }
                TcpConnection.callClosed(handler, reason);
            });
        }
    }

    /** Takes a new connection. Called by an acceptor, which closes the channel if this method throws an exception. */
    void accepted(SocketChannel channel, Supplier<ConnectionHandler> handlers) throws IOException {
        SocketAddress remote = channel.getRemoteAddress();
        if (connectionsCurrent >= limits.maxConnections()) {
            refuse(channel, remote);
            return;
        }
        configure(channel);
        TcpConnection connection = new TcpConnection(this, channel, handlers.get(), true, describe(remote));
        if (socketLoops.isEmpty()) {
            connection.setKey(channel.register(loop.selector(), 0, connection));
        } else {
            connection.handTo(Collections.min(socketLoops, Comparator.comparingInt(each -> each.sockets)));
        }
        connections.add(connection);
        connectionsTotal = connectionsTotal + 1;
        connectionsCurrent = connectionsCurrent + 1;
        connection.open();
    }

    /**
     * Refuses a connection because there are too many. Usually, the client gets a message that says so. For this, the
     * connection must stay open for a moment, because the client could lose the message if the connection were closed
     * immediately. So only a few clients get the message at a time. The connections of further clients are closed
     * without a message.
     */
    private void refuse(SocketChannel channel, SocketAddress remote) throws IOException {
        connectionsRejected = connectionsRejected + 1;
        if (refusals >= Math.min(REFUSALS_MAX, 1 + limits.maxConnections() / CONNECTIONS_PER_REFUSAL)) {
            channel.close();
            return;
        }
        configure(channel);
        TcpConnection connection = new TcpConnection(this, channel, new Refuser(), false, describe(remote));
        connection.setKey(channel.register(loop.selector(), 0, connection));
        connections.add(connection);
        refusals++;
        connection.open();
    }

    /** Sends the refusal and closes. */
    private final class Refuser implements ConnectionHandler {
        @Override
        public void onOpen(Connection connection) {
            connection.write(refusal, 0, refusal.length);
            connection.closeAfterOutput();
        }

        @Override
        public int onBytes(ByteBuffer in) {
            in.position(in.limit());
            return 0;
        }

        @Override
        public void onOutputDrained() {
            // Nothing to do: the connection is closing.
        }

        @Override
        public void onClosed(String reason) {
            refusals--;
        }
    }

    private static void configure(SocketChannel channel) throws IOException {
        channel.configureBlocking(false);
        if (channel.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        }
    }

    // ---- for connections and acceptors

    SelectorLoop loop() {
        return loop;
    }

    NetLimits limits() {
        return limits;
    }

    @Override
    public Optional<Budget> inputBudget() {
        return Optional.of(inputBudget);
    }

    /** Takes back memory from the connections that do not send the rest of their requests, and later closes them. */
    private void closeUnfinished() {
        long nowNanos = SystemClock.INSTANCE.monotonicNanos();
        for (TcpConnection connection : connections()) {
            connection.releaseUnusedRoom();
            if (connection.checkStalled(nowNanos, inputBudget)) {
                log.warn("Closing {}: it does not finish its request, and others wait.", connection.remoteAddress());
                connection.close("it did not finish its request while other connections waited for memory");
            }
        }
    }

    BufferPool inputPool() {
        return inputPool;
    }

    BufferPool outputPool() {
        return outputPool;
    }

    /**
     * Returns the buffer into which the loop reads the input of all connections, one after the other. It has space for
     * two read chunks.
     */
    ByteBuffer sharedInput() {
        return sharedInput;
    }

    /**
     * Called when a connection has more output than before. If the output buffers of all connections together exceed
     * their limit, sends all output that the kernel takes. If this is not enough, closes the connection with the most
     * output.
     *
     * <p>Suppose the disk was slow, and then 5,000 clients get their replies in the same turn. Each reply has only a
     * few bytes, but needs a whole buffer until it is sent. When this method has sent the replies, their buffers are
     * free again, and no client is disconnected.
     */
    void limitBuffers() {
        if (!areBuffersAboveLimit()) {
            return;
        }
        loop.sendEarly();
        while (areBuffersAboveLimit()) {
            TcpConnection largest = null;
            for (TcpConnection connection : connections) {
                if (connection.pendingOutputBytes() > (largest == null ? 0 : largest.pendingOutputBytes())) {
                    largest = connection;
                }
            }
            if (largest == null) {
                return;
            }
            log.warn(
                    "Closing {}: it holds {} bytes, and all connections together more than {}.",
                    largest.remoteAddress(),
                    largest.pendingOutputBytes(),
                    limits.buffersMaxBytes());
            largest.close("too many bytes wait in all connections together, and most of them in this one");
        }
    }

    /** Lent buffers have a share of their own, because neither sending nor closing frees them at once. */
    private boolean areBuffersAboveLimit() {
        long lentMaxBytes = socketLoops.isEmpty() ? 0 : limits.buffersMaxBytes() / LENT_SHARE;
        return outputPool.inUseBytes() - lentBytes > limits.buffersMaxBytes() - lentMaxBytes;
    }

    /** Returns how many more output buffers the connections may lend to socket loops. */
    long lendableBuffers() {
        return (limits.buffersMaxBytes() / LENT_SHARE - lentBytes) / outputPool.capacityFor(limits.outputChunkBytes());
    }

    /** @param sign 1 if the buffers are lent now, -1 if they have come back */
    void countLent(ByteBuffer[] buffers, int sign) {
        for (ByteBuffer buffer : buffers) {
            lentBytes += (long) sign * buffer.capacity();
        }
    }

    /** Returns a copy, so that the caller may close connections. */
    List<TcpConnection> connections() {
        return List.copyOf(connections);
    }

    List<SocketLoop> socketLoops() {
        return socketLoops;
    }

    void connectionClosed(TcpConnection connection) {
        connections.remove(connection);
        if (connection.isAccepted()) {
            connectionsCurrent = connectionsCurrent - 1;
        }
    }

    /**
     * Returns how many bytes the next read may take. Each connection gets an equal share of the limit for the whole
     * turn. This assumes that as many connections are ready as in the last turn.
     */
    int readMaxBytes() {
        if (turn != loop.turns()) {
            turn = loop.turns();
            lastTurnReads = turnReads;
            turnReads = 0;
            turnBytesIn = 0;
        }
        turnReads++;
        int budgetBytes = READ_CHUNKS_PER_TURN * limits.readChunkBytes();
        int shareBytes = Math.min(limits.readChunkBytes(), budgetBytes / Math.max(1, lastTurnReads));
        return turnBytesIn >= budgetBytes ? READ_MIN_BYTES : Math.max(READ_MIN_BYTES, shareBytes);
    }

    void countAcceptPause() {
        acceptPauses = acceptPauses + 1;
    }

    /**
     * Counts a read.
     *
     * @param readAll whether the read certainly took all input of the connection. If false, more input may wait for the
     *     next turn
     */
    void countRead(int bytes, boolean readAll) {
        if (bytes > 0) {
            turnBytesIn += bytes;
            bytesIn = bytesIn + bytes;
            if (!readAll) {
                readsCutShort = readsCutShort + 1;
            }
        }
    }

    void countBytesOut(long bytes) {
        if (bytes > 0) {
            bytesOut = bytesOut + bytes;
            writes = writes + 1;
        }
    }

    /** Returns the counters of this network. Any thread may call this. */
    public NetStats stats() {
        long buffersInUseBytes = inputPool.inUseBytes()
                + outputPool.inUseBytes()
                + socketLoops.stream()
                        .mapToLong(each -> each.readAhead.keptBytes())
                        .sum();
        return new NetStats(
                connectionsCurrent,
                connectionsTotal,
                connectionsRejected,
                acceptPauses,
                readsCutShort,
                bytesIn,
                bytesOut,
                writes,
                buffersInUseBytes);
    }

    private static String describe(SocketAddress remote) {
        if (!(remote instanceof InetSocketAddress address)) {
            return "unix"; // a unix socket has no remote address
        }
        String host = address.isUnresolved()
                ? address.getHostString()
                : address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
