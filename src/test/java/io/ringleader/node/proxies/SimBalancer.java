package io.ringleader.node.proxies;

import io.ringleader.config.HostPort;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.VirtualProcess;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.Network;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** Passes each connection on to the next of its nodes. With one node, it is a tunnel. */
final class SimBalancer {
    final HostPort address;
    final VirtualProcess process;

    /** How many connections have arrived. */
    int connections;

    private final SimCluster cluster;
    private final Network network;
    private List<HostPort> nodes;

    /** A balancer on another host than the proxy. */
    SimBalancer(SimCluster cluster, int number, Integer... nodes) {
        this(cluster, number, new HostPort("10.0.2." + number, 11211), nodes);
    }

    SimBalancer(SimCluster cluster, int number, HostPort address, Integer... nodes) {
        this.cluster = cluster;
        this.address = address;
        leadTo(nodes);
        process = cluster.world().process("balancer" + number);
        network = process.network(process.loop("balancer", 50_000), 1 << 20);
        try {
            network.listen(address.toSocketAddress(), this::accept);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes the nodes for new connections. */
    void leadTo(Integer... ids) {
        nodes = Stream.of(ids).map(id -> cluster.member(id).client()).toList();
    }

    private ConnectionHandler accept() {
        End client = new End();
        End node = new End();
        client.other = node;
        node.other = client;
        network.connect(nodes.get(connections++ % nodes.size()).toSocketAddress(), node);
        return client;
    }

    private static final class End implements ConnectionHandler {
        End other;
        Connection connection;
        boolean isClosed;

        @Override
        public void onOpen(Connection opened) {
            connection = opened;
            if (other.isClosed) {
                opened.closeAfterOutput();
            } else if (other.connection == null) {
                opened.setReading(false);
            } else {
                other.connection.setReading(true);
            }
        }

        @Override
        public int onBytes(ByteBuffer in) {
            other.connection.write(in.array(), in.arrayOffset() + in.position(), in.remaining());
            in.position(in.limit());
            return 0;
        }

        @Override
        public void onOutputDrained() {
            // The tests send too little to fill a connection.
        }

        @Override
        public void onClosed(String reason) {
            isClosed = true;
            if (other.connection != null) {
                other.connection.closeAfterOutput();
            }
        }
    }
}
