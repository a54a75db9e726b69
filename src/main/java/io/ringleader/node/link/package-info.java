/**
 * A node's side of the links from proxies. A <em>link</em> is a client connection that has logged in, has sent
 * {@code proxy}, and then carries the batches of a proxy's router. Proxies are no peers, so the cluster never waits for them.
 *
 * <p>A command through a proxy takes effect once, for the same reason as a command at a node:
 *
 * <ol>
 *   <li>A new proxy borrows a <em>ticket</em> with an id and an incarnation ({@link io.ringleader.node.link.IdLender}). No other
 *       process ever gets the same incarnation ({@link io.ringleader.node.link.IdPool}).
 *   <li>The proxy's router gives each batch of writes a number. It repeats the batch with this number, on any link, until it
 *       has a result.
 *   <li>{@link io.ringleader.node.link.AcceptedLink} reads the batch, {@link io.ringleader.node.link.BatchCheck} compares it with
 *       the ticket of the link, and {@link io.ringleader.node.link.LinkBridge} passes it to the leader.
 *   <li>The partition executes the first copy, and answers later copies with the remembered results
 *       ({@link io.ringleader.store.DuplicateTable}). {@link io.ringleader.node.link.ProxyLinks} finds the link for the result.
 * </ol>
 *
 * <p>{@link io.ringleader.node.link.ProxyLeftovers} limits what the partitions remember for proxies.
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.link;
