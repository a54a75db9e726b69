/**
 * Serves the clients of a node: turns the bytes of each connection into commands, and their results back into bytes.
 * {@link io.ringleader.node.session.ClientSession} is the place to begin.
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.session;
