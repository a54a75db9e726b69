package io.ringleader.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.config.HostPort;
import io.ringleader.loop.LoopFailure;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.node.BatchRequest;
import io.ringleader.node.BatchResult;
import io.ringleader.node.Servers;
import io.ringleader.node.link.LinkCodec;
import io.ringleader.node.link.LinkFrames;
import io.ringleader.node.link.LinkMessage;
import io.ringleader.node.link.NodeDescription;
import io.ringleader.store.command.ByteWriter;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;

/** The proxy's end of one link, from the attempt to connect until the connection closes. */
final class DialledLink implements ConnectionHandler, LinkFrames.Receiver {
    private static final String GREETING = "proxy " + LinkCodec.VERSION + "\r\n";
    private static final int LINE_MAX_BYTES = 512;

    /** Longer than the command timeout, after which a proxy that is not ready says that it is no node. */
    private static final int GREETING_TICKS = 70;

    interface Listener {
        void onMessage(DialledLink link, LinkMessage message);

        /** Called when {@link #isReached} has changed. */
        void onReach(DialledLink link);

        void onClosed(DialledLink link, String reason);
    }

    final HostPort address;

    private final Listener listener;
    private final Optional<String> login;
    private final ByteWriter scratch;
    private final long frameMaxBytes;

    private Connection connection;
    private int greetingTicks;

    /** Null until the node has accepted the link. */
    private LinkFrames frames;

    /** Null until the node has described itself. */
    private NodeDescription node;

    private BitSet usedIds = new BitSet();
    private boolean isWelcome;
    private boolean isReached;
    private boolean isClosed;

    /** @param login a user, a space and a password */
    DialledLink(HostPort address, Listener listener, Optional<String> login, ByteWriter scratch, long frameMaxBytes) {
        this.address = address;
        this.listener = listener;
        this.login = login;
        this.scratch = scratch;
        this.frameMaxBytes = frameMaxBytes;
    }

    NodeDescription node() {
        return node;
    }

    BitSet usedIds() {
        return usedIds;
    }

    /** Whether the node takes requests on this link, and is not silent. */
    boolean isReached() {
        return isReached;
    }

    boolean isClosed() {
        return isClosed;
    }

    // ---- greeting and login

    @Override
    public void onOpen(Connection opened) {
        connection = opened;
        opened.resetOnClose(); // otherwise the kernel would deliver old writes, whose clients may have given up
        write(GREETING);
    }

    private void write(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        connection.write(bytes, 0, bytes.length);
    }

    @Override
    public int onBytes(ByteBuffer in) {
        while (frames == null && !isClosed) {
            int length = Math.min(in.remaining(), LINE_MAX_BYTES);
            String text = new String(in.array(), in.arrayOffset() + in.position(), length, ISO_8859_1);
            int end = length == LINE_MAX_BYTES && !text.contains("\n") ? length : text.indexOf('\n') + 1;
            if (end == 0) {
                return 0;
            }
            in.position(in.position() + end);
            onLine(text.substring(0, end).strip().replaceAll("[^ -~]", "?"));
        }
        int neededBytes = isClosed ? 0 : frames.read(in, this);
        updateReach();
        return neededBytes;
    }

    /** The proxy logs in only if it must, because a node without {@code auth_file} would store the password as an item. */
    private void onLine(String line) {
        switch (line) {
            case "OK" -> frames = new LinkFrames(connection, scratch);
            case "STORED" -> write(GREETING);
            case "CLIENT_ERROR unauthenticated" ->
                login.ifPresentOrElse(
                        text -> write("set login 0 0 " + text.getBytes(UTF_8).length + "\r\n" + text + "\r\n"),
                        () -> close("the node requires a login. Start the proxy with --auth-file"));
            case "CLIENT_ERROR authentication failure" ->
                close("the login is wrong. The nodes must know the first user of the proxy's --auth-file");
            case "ERROR" ->
                close("it is an older node, or no Ringleader. Proxies need release 0.8.0 or later on all nodes");
            default -> close(line.replaceFirst("^(CLIENT|SERVER)_ERROR ", ""));
        }
    }

    // ---- messages

    @Override
    public boolean admit(int length) {
        if (length < 0 || length > frameMaxBytes) {
            close("a frame of " + Integer.toUnsignedLong(length) + " bytes is too large for the heap of this proxy");
        }
        return !isClosed;
    }

    @Override
    public void onMessage(ByteBuffer bytes) {
        LinkMessage message = LinkCodec.readOfNode(node == null ? Servers.NO_NODE : node.id(), bytes);
        if (message instanceof LinkMessage.Described described) {
            node = described.node();
        } else if (node == null) {
            close("the node has not described itself");
            return;
        } else if (message instanceof LinkMessage.UsedIds used) {
            usedIds = used.ids();
        }
        isWelcome |= message instanceof LinkMessage.Welcome;
        updateReach();
        LoopFailure.unlessDone(() -> listener.onMessage(this, message));
    }

    @Override
    public void onDamage() {
        close("a frame has a wrong checksum");
    }

    void send(LinkMessage message) {
        frames.send(message);
    }

    /** Sends the request to this node, which passes it on unless it is the target. Returns a refusal if nothing was sent. */
    Optional<BatchResult.Status> ask(int target, BatchRequest request) {
        if (!isWelcome) {
            return Optional.of(BatchResult.Status.UNREACHABLE);
        } else if (request.bytes().length > node.sizes().acceptedMaxBytes()) {
            return Optional.of(BatchResult.Status.REFUSED);
        } else if (connection.pendingOutputBytes()
                > Math.min(frameMaxBytes, 4L * node.sizes().acceptedMaxBytes())) {
            return Optional.of(BatchResult.Status.BUSY);
        }
        frames.send(new LinkMessage.Ask(target, request));
        return Optional.empty();
    }

    @Override
    public void onOutputDrained() {
        // Nothing waits for room: the router repeats a request that had none.
    }

    // ---- silence, and the end

    void tick() {
        if (isClosed || connection == null) {
            return; // the network reports a connection that cannot be made
        }
        if (node == null) {
            greetingTicks++;
        } else {
            frames.tick();
        }
        if (node == null
                ? greetingTicks > GREETING_TICKS
                : frames.isDead(node.sizes().electionMaxMillis())) {
            close("it does not answer");
        }
        updateReach();
    }

    private void updateReach() {
        if (isReached
                != (isWelcome && !isClosed && !frames.isSilent(node.sizes().electionMaxMillis()))) {
            isReached = !isReached;
            listener.onReach(this);
        }
    }

    void close(String reason) {
        if (connection != null) {
            connection.close(reason);
        }
        onClosed(reason);
    }

    @Override
    public void onClosed(String reason) {
        if (!isClosed) {
            isClosed = true;
            isReached = false;
            listener.onClosed(this, reason);
        }
    }
}
