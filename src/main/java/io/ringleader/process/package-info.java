/**
 * Runs one node or proxy in a process, with real threads, clocks, sockets and files.
 *
 * <p>Read {@code NodeProcess} first, which runs a node, and then {@code RestartingNode} and {@code ProxyProcess}.
 * {@code ResourceFit}, {@code Descriptors} and {@code ThreadCounts} fit the node to the heap, the file descriptors and the processors.
 * {@code Lifetime}, {@code Signals} and {@code LogOutput} concern the whole process.
 */
package io.ringleader.process;
