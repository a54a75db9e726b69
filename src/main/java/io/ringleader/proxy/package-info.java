/**
 * A process beside the application that has the sessions, the router and the coordinator of a node, but no replica and no
 * disk. The connections of its clients stay open when a node fails, and the router repeats their commands safely.
 *
 * <p>Begin with {@link io.ringleader.proxy.Proxy}. All classes run on one loop. {@link io.ringleader.node.link} has the
 * messages and the side of the nodes.
 */
package io.ringleader.proxy;
