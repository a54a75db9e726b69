/**
 * The real network, on {@code java.nio}.
 *
 * <p>Read {@code SelectorLoop} first, then {@code TcpNetwork} with its {@code Acceptor}, then {@code TcpConnection}
 * with its {@code InputBuffer} and {@code OutputQueue}, which take their buffers from a {@code BufferPool}.
 * {@code SocketLoop} and {@code HandedSocket} spread the system calls over more threads.
 */
package io.ringleader.net.tcp;
