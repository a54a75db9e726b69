package io.ringleader.node.session;

import io.ringleader.memcached.Credentials;
import io.ringleader.memcached.Limits;
import io.ringleader.memcached.Protocol;
import io.ringleader.memcached.RequestHandler;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads the input of one client connection, and knows whether the client has already sent more. */
final class SessionInput {
    private final Limits limits;
    private final Optional<Credentials> credentials;
    /** Null until the first byte of the connection has arrived, because that byte selects the protocol. */
    private Protocol protocol;
    /** The bytes that are being read; null while {@link #consume} is not running. */
    private ByteBuffer current;
    /** Whether the last call of {@link #consume} has left some bytes. */
    private boolean hasRest;

    SessionInput(Limits limits, Optional<Credentials> credentials) {
        this.limits = limits;
        this.credentials = credentials;
    }

    /** See {@link Protocol#consume}. */
    int consume(ByteBuffer in, RequestHandler handler) {
        if (protocol == null && in.hasRemaining()) {
            protocol = Protocol.of(in.get(in.position()), limits, credentials);
        }
        if (protocol == null) {
            return 0;
        }
        current = in;
        int needed = protocol.consume(in, handler);
        current = null;
        hasRest = in.hasRemaining();
        return needed;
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
