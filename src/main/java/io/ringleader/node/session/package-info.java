/**
 * Serves the clients of a node: turns the bytes of each connection into commands, and their results back into bytes. No
 * class uses a class above it. From the top, a connection consists of:
 *
 * <pre>
 *   ClientSession                  reads commands into the queue, with backpressure
 *   SoloCommands                   executes flush_all, begin, commit, lists and the like
 *   Steps                          executes the queue in order, and writes the replies
 *   Runs, InteractiveTransaction   execute several commands at one moment
 *   Answers, Together              decide which commands may be in flight
 *   CommandQueue, Command          hold the commands and their results
 * </pre>
 *
 * <p>Read the classes of this table from the bottom up: begin with {@code Command}, and end with {@code ClientSession}.
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.session;
