package io.ringleader.config;

import io.ringleader.ring.Ring;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of a configuration file. {@link ConfigFile} reads and checks it. Immutable; any thread may use it.
 *
 * @param name name of the cluster. Nodes connect to each other only if their clusters have the same name
 * @param partitions number of partitions, fixed when the cluster is created
 * @param replicas number of replicas of each partition, each on a different node
 * @param peerSecret the secret that nodes must know to connect to each other; empty if nodes trust every connection
 * @param previousPeerSecret a second secret that is also accepted, while operators change the secret node by node
 * @param allowUnauthenticatedPeers whether nodes may listen for peers from other machines although there is no
 *     {@code peerSecret}
 * @param clientAccess rules for clients; may differ between nodes
 * @param reads how a replica makes sure that its data is not old before it answers a read
 * @param cache which items may be evicted
 * @param nodes sorted by id
 * @param warnings about settings that are valid but probably unwise
 */
public record ClusterConfig(
        String name,
        int partitions,
        int replicas,
        Optional<String> peerSecret,
        Optional<String> previousPeerSecret,
        boolean allowUnauthenticatedPeers,
        ClientAccess clientAccess,
        RingConfig ringConfig,
        Timeouts timeouts,
        ReadPolicy reads,
        Limits limits,
        CacheConfig cache,
        List<NodeConfig> nodes,
        List<ConfigProblem> warnings) {
    /**
     * The default number of partitions. With more partitions, a node would write more and smaller batches, and each
     * batch costs work. This would not make the node faster, because all its partitions share the same threads. With
     * fewer partitions, a handful of nodes could not share the partitions evenly.
     */
    public static final int DEFAULT_PARTITIONS = 16;

    /** Copies the lists. */
    public ClusterConfig {
        nodes = List.copyOf(nodes);
        warnings = List.copyOf(warnings);
    }

    /** Returns the secrets that this node accepts, the current one first; empty if the cluster has no secret. */
    public List<String> peerSecrets() {
        return Stream.concat(peerSecret.stream(), previousPeerSecret.stream()).toList();
    }

    /** The node with this id. */
    public Optional<NodeConfig> node(int id) {
        return nodes.stream().filter(node -> node.id() == id).findFirst();
    }

    /** Returns the ids of the nodes with {@code leads = false}. */
    public Set<Integer> reluctantNodes() {
        return nodes.stream().filter(node -> !node.leads()).map(NodeConfig::id).collect(Collectors.toSet());
    }

    /** Returns the nodes and the settings for the placement of the partitions, as the file describes them. */
    public RingRecord ringRecord() {
        return new RingRecord(
                ringConfig.version(),
                partitions,
                replicas,
                ringConfig.virtualNodes(),
                ringConfig.loadFactor(),
                ringConfig.layout(),
                nodes.stream()
                        .map(node -> new RingRecord.Member(node.id(), node.client(), node.peer(), node.zone()))
                        .toList());
    }

    /** Computes the ring that the file describes. The cluster may use another ring, see {@link RingOrder}. */
    public Ring ring() {
        return ringRecord().ring();
    }

    /**
     * Returns the settings that must be the same on all nodes, by their names in the file. Nodes compare these settings
     * when they connect. One of them is the largest size of a message: if it were different, a node could send a
     * message that is too large for its receiver, again and again. The placement of the partitions may differ in the
     * files, because nodes send each other the ring that the cluster uses.
     */
    public SortedMap<String, String> agreement() {
        SortedMap<String, String> agreed = new TreeMap<>();
        agreed.put("cluster.partitions", Integer.toString(partitions));
        agreed.put("the longest message (by limits.item_max_bytes)", Long.toString(limits.frameMaxBytes()));
        agreed.put("cluster.reads", reads.mode().word());
        if (reads.reliesOnClocks()) {
            // A lease is safe only if the other nodes wait until it has ended. Each node computes the length of a lease
            // from its own settings, so all nodes must have the same settings.
            agreed.put("timeouts.election_timeout_min_millis", Long.toString(timeouts.electionTimeoutMinMillis()));
            agreed.put("timeouts.clock_drift_max_percent", Integer.toString(reads.clockDriftMaxPercent()));
        }
        return Collections.unmodifiableSortedMap(agreed);
    }

    /**
     * Returns the same configuration with other limits. A node lowers the limits of the file to what its process can
     * use.
     */
    public ClusterConfig withLimits(Limits inForce) {
        return with(inForce, nodes, warnings);
    }

    /** Returns the same configuration with this node in place of the node with the same id. */
    public ClusterConfig withNode(NodeConfig changed) {
        return with(
                limits,
                nodes.stream()
                        .map(node -> node.id() == changed.id() ? changed : node)
                        .toList(),
                warnings);
    }

    ClusterConfig with(Limits otherLimits, List<NodeConfig> otherNodes, List<ConfigProblem> otherWarnings) {
        return new ClusterConfig(
                name,
                partitions,
                replicas,
                peerSecret,
                previousPeerSecret,
                allowUnauthenticatedPeers,
                clientAccess,
                ringConfig,
                timeouts,
                reads,
                otherLimits,
                cache,
                otherNodes,
                otherWarnings);
    }

    /** Leaves out the secret, because this text may be logged. */
    @Override
    public String toString() {
        return "ClusterConfig[name=" + name + ", partitions=" + partitions + ", replicas=" + replicas + ", peerSecret="
                + (peerSecret.isPresent() ? "set" : "none") + ", allowUnauthenticatedPeers=" + allowUnauthenticatedPeers
                + ", clientAccess=" + clientAccess + ", ringConfig=" + ringConfig + ", timeouts=" + timeouts
                + ", reads=" + reads + ", limits=" + limits + ", cache=" + cache + ", nodes=" + nodes
                + ", warnings=" + warnings + "]";
    }
}
