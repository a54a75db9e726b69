package io.ringleader.proxy;

import io.ringleader.gateway.session.ClientStats;
import io.ringleader.gateway.session.NodeOnlyCommands;
import io.ringleader.memcached.Administration;
import io.ringleader.memcached.Failure;
import io.ringleader.memcached.Protocol;
import io.ringleader.memcached.ProtocolLimits;
import io.ringleader.memcached.Reply;
import io.ringleader.memcached.Request;
import io.ringleader.memcached.RequestHandler;
import io.ringleader.memcached.StatsWriter;
import io.ringleader.memcached.TextProtocol;
import io.ringleader.memcached.TextReplies;
import io.ringleader.memcached.VersionWriter;
import io.ringleader.net.Connection;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Answers each request of an {@link EarlyClient} with the same error, in the protocol of the client. */
final class RefusingHandler implements RequestHandler {
    private static final int OUTPUT_MAX_BYTES = 64 << 10;

    private final String reason;
    private final ClientStats stats;
    private final ByteWriter out = new ByteWriter();

    /** The parser passes {@code get a b} as one request for each key. The client expects only one error, at the first key. */
    private boolean hasRefusedGet;

    /**
     * Whether the connection must end after these errors. Suppose a client sends {@code set k ... noreply}, and so never learns
     * that this write was refused. Once the proxy is ready, the later commands of this client would take effect without it.
     */
    private boolean mustClose;

    RefusingHandler(String reason, ClientStats stats) {
        this.reason = reason;
        this.stats = stats;
    }

    /** Consumes all input. Returns whether a new parser can continue with the connection. */
    boolean answer(ByteBuffer in, Connection connection) {
        ProtocolLimits limits = ProtocolLimits.ofItemMaxBytes(CommandBatch.MAX_ITEM_MAX_BYTES);
        Protocol protocol = Protocol.of(in.get(in.position()), limits, Optional.empty());
        boolean lacksBytes = protocol.consume(in, this) > 0;
        if (lacksBytes && protocol.refuseValue()) { // a write gets its error even if its value is incomplete
            protocol.consume(in, this);
            mustClose = true;
        }
        // A new parser would read the rest of an unfinished request as commands.
        mustClose |= in.hasRemaining() || (protocol instanceof TextProtocol text && !text.isBetweenRequests());
        in.position(in.limit());
        connection.write(out.array(), 0, out.length());
        return !mustClose;
    }

    @Override
    public boolean begin(Request first, int commands) {
        return beginLocal();
    }

    @Override
    public boolean beginLocal() {
        return !mustClose && out.length() < OUTPUT_MAX_BYTES;
    }

    @Override
    public void command(Request request) {
        Reply reply = request.reply();
        if (!hasRefusedGet) {
            stats.onFailure(reply);
            Failure.withoutEffect(request.isWrite(), reason).writeAs(reply, out);
        }
        hasRefusedGet = reply.isPart(); // until endOfKeys()
        boolean clientMissesError = !reply.reportsFailures();
        boolean errorEndsConnection = reply.isLastIfFailed();
        mustClose |= clientMissesError || errorEndsConnection;
    }

    @Override
    public void endOfKeys() {
        hasRefusedGet = false;
    }

    /** After an error, the parser may be in the middle of a value. */
    @Override
    public void reply(byte[] bytes) {
        write(bytes);
        mustClose = true;
    }

    private void write(byte[] bytes) {
        out.putBytes(bytes, 0, bytes.length);
    }

    @Override
    public void login(boolean accepted, byte[] reply) {
        mustClose = true;
    }

    @Override
    public void stats(String argument, StatsWriter writer) {
        writer.failure(reason, out);
    }

    @Override
    public void version(VersionWriter writer) {
        write(writer.failure(reason));
    }

    @Override
    public void nodes(VersionWriter writer) {
        version(writer);
    }

    @Override
    public void administer(Administration command) {
        TextReplies.serverError(command instanceof Administration.Link ? NodeOnlyCommands.NO_CHAINS : reason, out);
        mustClose = true;
    }

    @Override
    public void quit() {
        mustClose = true;
    }

    @Override
    public void close(String why) {
        mustClose = true;
    }
}
