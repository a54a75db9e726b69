package io.ringleader.net;

import io.ringleader.budget.Budget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Accepts and makes the connections of a node. All handlers of a network run on its {@link io.ringleader.loop.Loop}. A
 * real node uses {@code TcpNetwork}. Simulations use a network that can delay, split and lose bytes and cut
 * connections.
 */
public interface Network {
    /**
     * Accepts connections at the address and gives each connection a new handler. Must be called on the loop, or before
     * the loop starts.
     *
     * @throws IOException if the address cannot be bound; the message names the address
     */
    void listen(InetSocketAddress address, Supplier<ConnectionHandler> handlers) throws IOException;

    /**
     * Accepts connections from processes on the same machine, at a unix socket. A simulated network has no unix
     * sockets.
     *
     * @param permissions the permissions of the socket's file. Users who may write to the file may connect
     */
    default void listen(Path socket, Set<PosixFilePermission> permissions, Supplier<ConnectionHandler> handlers)
            throws IOException {
        throw new IOException("Cannot listen at " + socket + ": this network has no unix sockets.");
    }

    /**
     * Stops accepting connections, at all addresses. Open connections stay, and connections that the kernel has already
     * accepted still get their handlers. Must be called on the loop, and not by a handler.
     */
    void stopListening();

    /**
     * Begins to connect to the address. Calls {@link ConnectionHandler#onOpen} when the connection is open. If the
     * connection cannot be made, calls only {@link ConnectionHandler#onClosed}. Must be called on the loop.
     */
    void connect(InetSocketAddress address, ConnectionHandler handler);

    /**
     * Like {@link #connect}, which uses only the first address of a host name. Here, consecutive turns use all addresses of the
     * name, one after the other. A simulated network has no names.
     */
    default void connectInTurn(InetSocketAddress address, int turn, ConnectionHandler handler) {
        connect(address, handler);
    }

    /** Returns the budget for the input that connections keep. A simulated network has none. */
    default Optional<Budget> inputBudget() {
        return Optional.empty();
    }
}
