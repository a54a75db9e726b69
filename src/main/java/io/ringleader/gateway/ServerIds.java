package io.ringleader.gateway;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Configuration;
import java.util.random.RandomGenerator;

/**
 * Creates and reads the ids of servers. A <em>server</em> is one replica of a Raft group, from its creation to its
 * deletion, see {@link Configuration}. If a node loses its disk, its new replicas are new servers, with new ids. A node
 * has at most one server of a group at a time.
 *
 * <p>The lowest 16 bits of the id of a server are the id of its node, and the other bits are random.
 */
public final class ServerIds {
    /** Stands for "no node" where the id of a node is expected. */
    public static final int NO_NODE = 0;

    private static final int NODE_BITS = 16;
    private static final long NODE_MASK = (1L << NODE_BITS) - 1;

    private ServerIds() {}

    /**
     * Returns a positive id for a new server on the node. The id is random, so practically no other server has ever had
     * it.
     */
    public static long draw(int node, RandomGenerator random) {
        require(node != NO_NODE && nodeOf(node) == node, "the id of a server has room for the id of its node");
        return (random.nextLong() >>> 1 & ~NODE_MASK) | node;
    }

    /** Returns the node that has the server; {@link #NO_NODE} for {@code HardState.NOBODY}. */
    public static int nodeOf(long server) {
        return (int) (server & NODE_MASK);
    }
}
