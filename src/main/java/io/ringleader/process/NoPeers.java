package io.ringleader.process;

import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.Network;
import java.net.InetSocketAddress;
import java.util.function.Supplier;

/**
 * The network for the peers of a node that is alone. It opens no port, so several such nodes can run on one machine,
 * and each of them needs only its port for clients.
 */
final class NoPeers implements Network {
    @Override
    public void listen(InetSocketAddress address, Supplier<ConnectionHandler> handlers) {}

    @Override
    public void stopListening() {}

    /** The ring cannot get further nodes, because a node refuses a ring with new nodes that it does not reach. */
    @Override
    public void connect(InetSocketAddress address, ConnectionHandler handler) {}
}
