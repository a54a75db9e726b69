package io.ringleader.memcached;

import io.ringleader.store.command.CommandBatch;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Parses requests that cannot be served yet, to learn whether their client waits for a write or has sent {@code quit}. */
public final class InputPreview implements RequestHandler {
    /** A long line may arrive here in pieces, although the session will get it in one piece. */
    private static final ProtocolLimits LIMITS =
            ProtocolLimits.ofItemMaxBytes(CommandBatch.MAX_ITEM_MAX_BYTES).withLongLines();

    /** Null before the first byte. */
    private Protocol protocol;

    private int parsedBytes;
    private boolean hasWrite;
    private boolean awaitsWrite;
    private boolean hasQuit;

    /** Parses the new bytes, but leaves them in the input. In each call, the input must begin with the same request. */
    public InputPreview read(ByteBuffer in) {
        ByteBuffer rest = in.duplicate().position(in.position() + parsedBytes);
        if (rest.hasRemaining()) {
            protocol = protocol == null ? Protocol.of(in.get(in.position()), LIMITS, Optional.empty()) : protocol;
            protocol.consume(rest, this);
            parsedBytes = rest.position() - in.position();
        }
        return this;
    }

    /** A client never waits for a write with noreply, and for a quiet write only if a command such as {@code mn} follows. */
    public boolean awaitsWrite() {
        return awaitsWrite;
    }

    public boolean hasQuit() {
        return hasQuit;
    }

    @Override
    public boolean begin(Request first, int commands) {
        return true;
    }

    @Override
    public void command(Request request) {
        Reply reply = request.reply();
        hasWrite |= request.isWrite() && reply.reportsFailures();
        awaitsWrite |= hasWrite && !reply.isQuiet();
    }

    @Override
    public boolean beginLocal() {
        awaitsWrite |= hasWrite;
        return true;
    }

    @Override
    public void administer(Administration command) {
        awaitsWrite |= command.equals(new Administration.Transact(Administration.Verb.COMMIT, false));
    }

    @Override
    public void quit() {
        hasQuit = true;
    }

    // ---- the other calls tell nothing more

    @Override
    public void endOfKeys() {}

    @Override
    public void reply(byte[] bytes) {}

    @Override
    public void login(boolean accepted, byte[] reply) {}

    @Override
    public void stats(String argument, StatsWriter writer) {}

    @Override
    public void version(VersionWriter writer) {}

    @Override
    public void nodes(VersionWriter writer) {}

    @Override
    public void close(String reason) {}
}
