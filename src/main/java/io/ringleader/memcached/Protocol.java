package io.ringleader.memcached;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Reads the requests of one connection, and remembers its position between two calls. Only the loop of the connection
 * uses this object.
 */
public interface Protocol {
    /**
     * Chooses the protocol of a connection by its first byte. This is possible because no text command begins with the
     * same byte as a binary request. The protocol of a connection never changes.
     *
     * @param credentials users that may log in; empty if clients need not log in
     */
    static Protocol of(byte firstByte, ProtocolLimits limits, Optional<Credentials> credentials) {
        if (firstByte == BinaryPacket.REQUEST) {
            return new BinaryProtocol(limits, credentials);
        }
        Protocol commands = new TextProtocol(limits);
        return credentials.isPresent() ? new TextLogin(credentials.get(), commands) : commands;
    }

    /**
     * Passes complete requests to the handler, until there are no more or the handler does not accept one. Moves the
     * position of {@code in} behind the bytes that are no longer needed. These include dropped bytes, such as a value
     * that is too large, or everything after quit or close.
     *
     * <p>The bytes behind the new position are still needed, for example an incomplete request. The caller must pass
     * them again, followed by the next bytes. The array may be a different one.
     *
     * @param in must have an accessible array
     * @return how many bytes this method needs to continue, counted from the new position of {@code in}. This is more
     *     than {@code in} contains now, and at most {@link ProtocolLimits#requestMaxBytes}. 0 if the handler has not accepted a
     *     request, or if no bytes remain
     */
    int consume(ByteBuffer in, RequestHandler handler);

    /**
     * Called when there is no memory for the value that {@link #consume} needs. Returns true if the next call refuses
     * the request as busy and drops its value. Returns false if the request has no value, or its client gets no errors.
     */
    default boolean refuseValue() {
        return false;
    }
}
