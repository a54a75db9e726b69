/**
 * Executes the commands that only a node can answer: lists of keys, backups, and the orders for the ring and for
 * recoveries. Sessions see only the interface that {@link io.ringleader.node.admin.NodeAdmin} implements.
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.admin;
