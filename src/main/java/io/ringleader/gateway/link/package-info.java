/**
 * The messages between a proxy and a node, and their bytes. A <em>link</em> is a client connection that has sent {@code proxy},
 * and then carries {@link io.ringleader.gateway.link.LinkMessage}s in frames. The package {@code proxy} dials links, and
 * {@code node.link} accepts them. Both ends use these classes on their client loop.
 */
package io.ringleader.gateway.link;
