package io.ringleader.node.cluster;

import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.raft.HardState;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Decides how a node with an empty data directory finds its cluster, or founds a new cluster together with other nodes.
 * A pure state machine, owned by the raft loop.
 *
 * <p>A new node chooses a random id for its first server, writes it to disk, and sends it to all other nodes again and
 * again ({@link NewNode}). A node that belongs to a cluster answers with a description of the cluster
 * ({@link Cluster}). If there is no cluster yet, the node with the lowest id founds it. Before that, <em>all</em> nodes
 * of the configuration must have said that they are new. Suppose the nodes of an existing cluster cannot be reached:
 * then a new node waits and founds no second cluster. A configuration with {@code ring.version} above 1 describes an
 * existing cluster, so no node founds a cluster with it.
 *
 * <p>Suppose node 1 founds a cluster, sends its description to node 2, and then loses its disk. Now node 1 is new
 * again, but it must not found a second cluster. Two rules prevent this.
 *
 * <p>First, the messages of a new node name the founder's server, and the founder ignores messages that name another
 * server. After node 1 has lost its disk, its server has a new id, so it ignores an old message of node 2.
 *
 * <p>Second, a new node that knows the founder's server accepts a cluster only from the founder. Otherwise the node
 * could join one cluster while the founder founds another cluster with it.
 *
 * <p>A node sends the description of the cluster only after it has written the description to its own disk.
 */
public final class ClusterBootstrap {
    /**
     * The message of a node that does not belong to a cluster yet.
     *
     * @param server the id that the sender has chosen for its first {@linkplain ServerIds server}
     * @param founder the server from which the sender accepts a cluster; {@code HardState.NOBODY} if it accepts one
     *     from any node
     */
    public record NewNode(long server, long founder) {}

    /** The version of the ring with which every cluster begins. */
    public static final long FIRST_RING = 1;

    private final RingRecord ring;
    private final SortedSet<Integer> nodes;
    private final long server;
    private final int self;
    private final boolean isNew;
    /** The id of the founder's server; {@code HardState.NOBODY} until it is known. */
    private long founder = HardState.NOBODY;
    /**
     * Used only by the founder. Contains the other new nodes that know the id of the founder's server. The value for a
     * node is the id of that node's first server.
     */
    private final SortedMap<Integer, Long> followers = new TreeMap<>();

    /**
     * @param ring the ring of the configuration. If this node founds the cluster, the cluster begins with this ring
     * @param server the id that this node has chosen for its first server. The id is on its disk already
     * @param isNew false if the node may have been in a cluster before. Such a node founds no new cluster
     */
    ClusterBootstrap(RingRecord ring, long server, boolean isNew) {
        this.ring = ring;
        this.nodes =
                new TreeSet<>(ring.nodes().stream().map(RingRecord.Member::id).toList());
        this.server = server;
        this.isNew = isNew;
        this.self = ServerIds.nodeOf(server);
        if (isFounder()) {
            founder = server;
        }
    }

    /** Whether this node may be one of the founders of a new cluster. If not, it can only join an existing cluster. */
    boolean mayFound() {
        return isNew && ring.version() == FIRST_RING;
    }

    private boolean isFounder() {
        return mayFound() && self == nodes.first();
    }

    /** Returns the message that this node sends to all other nodes until it belongs to a cluster. */
    NewNode greeting() {
        return new NewNode(server, founder);
    }

    /** Returns the nodes for which the founder still waits; empty if this node is not the founder. */
    SortedSet<Integer> missing() {
        SortedSet<Integer> missing = new TreeSet<>(isFounder() ? nodes : Set.of());
        missing.remove(self);
        missing.removeAll(followers.keySet());
        return missing;
    }

    /** Called when another node has sent that it is new. */
    void onNewNode(int node, NewNode message) {
        if (mayFound() && node == nodes.first()) {
            founder = message.server();
        }
        if (isFounder() && message.founder() == server) {
            followers.put(node, message.server());
        }
    }

    /** Returns the new cluster if this node can found it now; otherwise empty. */
    Optional<Cluster> found(RandomGenerator random) {
        if (!isFounder() || !missing().isEmpty()) {
            return Optional.empty();
        }
        SortedMap<Integer, Long> founders = new TreeMap<>(followers);
        founders.put(self, server);
        return Optional.of(new Cluster(random.nextLong() | 1, founders, ring));
    }

    /** Called when another node has sent the description of a cluster. Returns whether this node joins that cluster. */
    boolean joins(int node) {
        return isFounder() || founder == HardState.NOBODY || node == nodes.first();
    }

    /**
     * Called when the connection to another node was lost. Forgets what that node has sent, because it may come back
     * with an empty disk.
     */
    void lost(int node) {
        followers.remove(node);
        if (node == nodes.first() && !isFounder()) {
            founder = HardState.NOBODY;
        }
    }
}
