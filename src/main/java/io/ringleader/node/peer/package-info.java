/**
 * Messages between nodes: how they are encoded and collected into frames, and which other nodes there are.
 *
 * <p>Only the raft loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.peer;
