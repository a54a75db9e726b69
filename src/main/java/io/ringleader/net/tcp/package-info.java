/**
 * The real network, on {@code java.nio}.
 *
 * <p>Read {@code SelectorLoop} first, then {@code TcpNetwork} with its {@code Acceptor}, then {@code TcpConnection}
 * with its {@code OutputQueue} and {@code BufferPool}. {@code SocketLoop} and {@code HandedSocket} spread the system
 * calls over more threads.
 */
package io.ringleader.net.tcp;
