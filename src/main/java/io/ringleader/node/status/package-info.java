/**
 * The facts that a node reports about itself: {@code stats}, metrics and the status page.
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.status;
