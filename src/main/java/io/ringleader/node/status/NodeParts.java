package io.ringleader.node.status;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.FileSettings;
import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.gateway.SettingsInForce;
import io.ringleader.gateway.routing.Readiness;
import io.ringleader.gateway.routing.Router;
import io.ringleader.gateway.session.ClientStats;
import io.ringleader.gateway.transaction.Coordinator;
import io.ringleader.node.Environment;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.cluster.OwnCluster;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.node.transaction.TransactionResolver;
import io.ringleader.storage.trash.Trash;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The parts of a node that provide the facts for {@code stats} and monitoring. Each part is owned by one of the node's
 * loops.
 *
 * @param processId a random number that no other process has
 * @param actsAsCopy whether the node keeps away from the addresses in its data directory
 * @param formerMembers by node: the peer address of a refused process that has missed the last recovery
 * @param refusesOldRelease whether another node runs, but with a release that is too old
 * @param peerAddresses by node: the peer address of its newest process. Any thread may ask for them
 * @param file what this node's file says about the settings of the cluster; empty if that may be out of date
 * @param links only for the client loop
 */
public record NodeParts(
        ClusterConfig config,
        NodeConfig self,
        Environment env,
        OwnCluster ownCluster,
        ClientStats clients,
        Router router,
        Coordinator coordinator,
        TransactionResolver transactionResolver,
        RaftHost raft,
        StoreHost store,
        Readiness readiness,
        DiskWatch disk,
        Trash trash,
        long processId,
        BooleanSupplier actsAsCopy,
        Supplier<Map<Integer, String>> formerMembers,
        BooleanSupplier refusesOldRelease,
        Supplier<Map<Integer, HostPort>> peerAddresses,
        Supplier<SettingsInForce> settings,
        Supplier<Optional<FileSettings>> file,
        Supplier<LinkFacts> links) {}
