/**
 * The memcached protocol: it turns bytes into requests, and results into bytes. It does not execute requests, and uses
 * no socket, thread or clock.
 *
 * <p>{@link io.ringleader.memcached.TextProtocol} reads the text protocol, classic and meta commands, and calls a
 * {@link io.ringleader.memcached.RequestHandler}. {@link io.ringleader.memcached.TextReplies} writes the replies.
 * {@link io.ringleader.memcached.BinaryProtocol} reads the binary protocol and calls the same handler; a
 * {@link io.ringleader.memcached.Reply} writes each reply in the right protocol.
 *
 * <p>Read {@code Protocol}, {@code RequestHandler}, {@code Request} and {@code Reply} first, which both protocols
 * share. For the text protocol, read {@code TextProtocol}, {@code TextLine} and {@code TextReplies}, then
 * {@code MetaLine} and {@code MetaCommand}. For the binary protocol, read {@code BinaryPacket}, {@code BinaryProtocol}
 * and {@code BinaryReplies}. Read the logins last: {@code Credentials}, {@code TextLogin} and {@code SaslLogin}.
 *
 * <p>The reference is {@code doc/protocol.txt} and the behaviour of memcached 1.6.47. Where memcached has a clear bug,
 * this package does what the protocol says. For example, if the key of a {@code get} is too long, memcached drops all
 * replies that it has not sent yet, even the replies to earlier commands. This package keeps them.
 */
package io.ringleader.memcached;
