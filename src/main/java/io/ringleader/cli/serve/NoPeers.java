package io.ringleader.cli.serve;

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

    /**
     * A client can apply a ring with further nodes while this node is alone. Then this node connects to none of them,
     * so its replicas stay where they are until it starts with a configuration file.
     */
    @Override
    public void connect(InetSocketAddress address, ConnectionHandler handler) {}
}
