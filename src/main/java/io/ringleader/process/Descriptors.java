package io.ringleader.process;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ringleader.config.ClusterConfig;
import java.lang.management.ManagementFactory;

/**
 * How many files and sockets a node may have open ({@code ulimit -n}), and how many of them are reserved for the log,
 * snapshots, other nodes and an operator. The rest is for clients.
 *
 * @param max the limit of the process
 * @param reserved the number of descriptors that are not for clients
 * @param passing how many of the {@code reserved} descriptors are for files and connections that are open only for a
 *     moment
 */
public record Descriptors(long max, long reserved, long passing) {
    /**
     * This many descriptors are reserved for libraries, the log, directories and listening sockets. An idle node in a
     * cluster of three nodes needs about 20 of them.
     */
    private static final long OWN = 48;

    /**
     * This many descriptors are reserved for each peer: two for the connections in both directions, and two more in
     * case the peer restarts. Then new connections may begin before this node knows that the old connections are dead.
     */
    private static final long PER_PEER = 4;

    /** The selector of a socket loop needs this many descriptors. */
    private static final long PER_SOCKET_LOOP = 2;

    /**
     * At most this many descriptors are reserved for files and connections that are open only for a moment. These are
     * snapshots that are written, sent or received, connections before their handshake, and clients that are being
     * refused. A quarter of these descriptors is for the HTTP port.
     */
    private static final long PASSING_MAX = 256;

    /**
     * When the node has as many clients as it can serve, the client port still accepts at least this many more
     * connections. So an operator can connect and ask for statistics while the node refuses other clients.
     */
    private static final long BEYOND_CLIENTS_MIN = 16;

    /** Divides {@code max} descriptors between the clients and everything else on a node with this many peers. */
    public static Descriptors of(long max, int peers, int socketLoops) {
        long passing = Math.min(max / 4, PASSING_MAX);
        return new Descriptors(max, OWN + PER_PEER * peers + PER_SOCKET_LOOP * socketLoops + passing, passing);
    }

    /** Returns how many descriptors this process may open. Java has already raised the soft limit to the hard limit. */
    static long maxOfProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE; // Windows has no such limit
    }

    /**
     * Returns how many clients the node can serve, but at most {@code wanted}. If the result is less than 1, there are
     * too few descriptors for this node.
     */
    long clientsMax(long wanted) {
        return Math.min(wanted, max - reserved);
    }

    /**
     * Returns how many more connections the client port accepts when the node has as many clients as it can serve.
     * These connections are for an operator, and for clients that are being refused.
     */
    int connectionsBeyondClients() {
        return (int) (BEYOND_CLIENTS_MIN + passing / 8);
    }

    /** Returns how many of the descriptors that the clients leave over are for a backup: one for each partition. */
    int forBackup(ClusterConfig config) {
        return (int) Math.min(
                config.partitions(),
                Math.max(0, max - reserved - config.limits().maxConnections()));
    }

    /**
     * Returns how many descriptors the HTTP port may use: its reserved share, and all that these clients leave over.
     */
    long forHttp(long clients) {
        return passing / 4 + Math.max(0, max - reserved - clients);
    }

    /** Returns how many descriptors the process needs to serve this many clients. */
    long needed(long clients) {
        long needed = reserved - passing + clients;
        return needed + Math.min((needed + 2) / 3, PASSING_MAX);
    }
}
