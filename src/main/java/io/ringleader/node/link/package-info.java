/**
 * A node's side of the links from proxies. A <em>link</em> is a client connection that has logged in, has sent
 * {@code proxy 1}, and then carries the batches of a proxy's router. Proxies are no peers, so the cluster never waits for them.
 *
 * <p>{@link io.ringleader.node.link.AcceptedLink} reads a batch, and {@link io.ringleader.node.link.BatchCheck} checks it.
 * {@link io.ringleader.node.link.LinkBridge} passes it to the replicas, and {@link io.ringleader.node.link.ProxyLinks} finds
 * the link for its result. {@link io.ringleader.node.link.IdPool} lends ids to proxies, and
 * {@link io.ringleader.node.link.ProxyLeftovers} limits what the stores remember for them.
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.link;
