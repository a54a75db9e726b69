package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.memcached.Credentials;
import io.ringleader.memcached.Protocol;
import io.ringleader.memcached.RequestHandler;
import io.ringleader.memcached.TextProtocol;
import io.ringleader.net.Connection;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Reads the input of one client connection, and knows whether the client has already sent more.
 *
 * <p>A parser of the text protocol has no state between two requests, so the sessions pass it on. Then an idle
 * connection needs no parser, and the parser is usually in the processor's cache.
 */
final class SessionInput {
    private final ClientServices services;

    private Optional<Credentials> credentials;

    /** Null before the first byte, which selects the protocol, and after the parser was passed on. */
    private Protocol protocol;
    /** Whether this session has passed on a parser, so it speaks the text protocol and needs no login. */
    private boolean hasPassedOn;
    /** The bytes that are being read; null while {@link #consume} is not running. */
    private ByteBuffer current;
    /** Whether the last call of {@link #consume} has left some bytes. */
    private boolean hasRest;

    private long consumedBytes;

    SessionInput(ClientServices services) {
        this.services = services;
        credentials = services.credentials();
    }

    void onOpen(Connection connection) {
        credentials = credentials.map(all -> all.forClient(connection.isLocal()));
    }

    boolean mustLogIn() {
        return credentials.filter(Credentials::areRequired).isPresent();
    }

    /** See {@link Protocol#consume}. */
    int consume(ByteBuffer in, RequestHandler handler) {
        if (protocol == null && in.hasRemaining()) {
            protocol = hasPassedOn
                    ? services.memory().takeParser(services.limits())
                    : Protocol.of(in.get(in.position()), services.limits(), credentials);
        }
        if (protocol == null) {
            return 0;
        }
        require(current == null, "no input is read while earlier input is being read");
        current = in;
        int start = in.position();
        int needed = protocol.consume(in, handler);
        consumedBytes += in.position() - start;
        current = null;
        hasRest = in.hasRemaining();
        if (protocol instanceof TextProtocol parser && parser.isBetweenRequests()) {
            services.memory().giveParser(parser);
            protocol = null;
            hasPassedOn = true;
        }
        return needed;
    }

    long consumedBytes() {
        return consumedBytes;
    }

    /** Drops the parser, which may hold the keys of a long get. */
    void onClosed() {
        protocol = null;
    }

    /** See {@link Protocol#refuseValue}. */
    boolean refuseValue() {
        return protocol != null && protocol.refuseValue();
    }

    /** Whether {@link #consume} is running. Then it may still pass more commands to the session. */
    boolean isBeingRead() {
        return current != null;
    }

    /** Whether the client has sent at least a part of another command, behind the commands that were read. */
    boolean hasMore() {
        return current == null ? hasRest : current.hasRemaining();
    }
}
