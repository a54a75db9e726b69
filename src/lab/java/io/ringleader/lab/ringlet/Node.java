package io.ringleader.lab.ringlet;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/** One process of the cluster. It uses {@link #PORTS} ports in a row, beginning with {@code port}. */
record Node(long id, InetAddress host, int port) {
    static final int PORTS = 2 + Ring.PARTITIONS;

    /** Replica 501 is at node 5, in partition 1. No two groups share an id, so the library refuses a wrong directory. */
    long replicaId(int partition) {
        return 100 * id + partition;
    }

    static long idOf(long replicaId) {
        return replicaId / 100;
    }

    InetSocketAddress clientAddress() {
        return new InetSocketAddress(host, port);
    }

    InetSocketAddress peerAddress() {
        return new InetSocketAddress(host, port + 1);
    }

    /** The library gives each replica its own listening socket. */
    InetSocketAddress raftAddress(int partition) {
        return new InetSocketAddress(host, port + 2 + partition);
    }
}
