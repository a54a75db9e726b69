package io.ringleader.memcached;

import io.ringleader.store.command.CommandBatch;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Finds a {@code quit} behind requests that cannot be served yet. It parses them, because a key or a value may look like a quit. */
public final class QuitSearch implements RequestHandler {
    private static final ProtocolLimits LIMITS = ProtocolLimits.ofItemMaxBytes(CommandBatch.MAX_ITEM_MAX_BYTES);

    private boolean isFound;

    private QuitSearch() {}

    /** Returns whether the input, which must begin with a request, ends with a {@code quit} of either protocol. */
    public static boolean endsWithQuit(ByteBuffer in) {
        if (!TextProtocol.mayEndWithQuit(in) && !BinaryProtocol.mayEndWithQuit(in)) {
            return false;
        }
        QuitSearch search = new QuitSearch();
        Protocol.of(in.get(in.position()), LIMITS, Optional.empty()).consume(in.duplicate(), search);
        return search.isFound;
    }

    @Override
    public void quit() {
        isFound = true;
    }

    // ---- all other requests are skipped

    @Override
    public boolean begin(Request first, int commands) {
        return true;
    }

    @Override
    public boolean beginLocal() {
        return true;
    }

    @Override
    public void command(Request request) {}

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
    public void administer(Administration administration) {}

    @Override
    public void close(String reason) {}
}
