package io.ringleader.net.peer;

import io.ringleader.recovery.Lineage;
import io.ringleader.recovery.RecoveryId;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SortedMap;

/**
 * What a refused peer has said in its handshake, if a repartition separates its cluster from the cluster of this node
 * ({@link Lineage}). The peer has proved that it knows the secret.
 *
 * @param address where the peer says that it listens
 * @param logEnds the ends of this node's logs that the peer remembers
 * @param agreement see {@link Peers.Identity#agreement}
 */
public record Relative(
        int node,
        InetSocketAddress address,
        long clusterId,
        RecoveryId recovery,
        List<LogEnd> logEnds,
        SortedMap<String, String> agreement) {}
