/**
 * A process beside the application that has a {@linkplain io.ringleader.gateway gateway}, but no replica and no
 * disk. The connections of its clients stay open when a node fails, and the router repeats their commands safely.
 *
 * <p>Begin with {@link io.ringleader.proxy.Proxy}. All classes run on one loop. {@link io.ringleader.gateway.link} has the
 * messages, and {@code node.link} the side of the nodes.
 */
package io.ringleader.proxy;
