package io.ringleader.lab.sim.fault;

import io.ringleader.config.ClusterConfig;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.storage.ClusterFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/**
 * A node restarts with a configuration file that differs from the other nodes' files, and later restarts with a correct
 * file. If the file would place keys in other partitions, a node that has joined the cluster must not start. If the
 * file differs in a setting that must be the same on all nodes, the other nodes must refuse the node. Any other
 * difference must do no harm.
 */
final class OtherConfiguration {
    /** A node with a damaged disk may refuse to start because of the damage, and the check would blame the file. */
    static final Fault FAULT = Fault.ofProcess(
                    "another configuration", OtherConfiguration::inject, Fault.Trait.SLOW_FAILOVER)
            .onlyIf(hit -> hit.scene().atlas().isWhole(hit.node()));

    private enum Kind {
        PARTITIONS,
        AGREEMENT,
        OWN_BUSINESS
    }

    private OtherConfiguration() {}

    private static void inject(Hit hit) {
        Scene scene = hit.scene();
        int node = hit.node();
        Kind kind = Kind.values()[scene.random().nextInt(Kind.values().length)];
        SimCluster cluster = scene.cluster();
        if (kind == Kind.PARTITIONS && cluster.isSwitching()) {
            return; // a switching node changes its disk before it reads its configuration
        }
        cluster.note("another configuration for " + node + ": " + kind);
        cluster.kill(node);
        ClusterConfig right = cluster.configurationOf(node);
        cluster.configure(node, drawn(scene, right, kind));
        if (kind != Kind.PARTITIONS) {
            cluster.start(node);
            hit.lasts("another configuration", () -> correct(scene, node));
        } else if (hasJoined(cluster, node)) {
            cluster.requireRefusal(node);
            cluster.configure(node, right);
            hit.staysDown();
        } else {
            int wrongNumber = cluster.configurationOf(node).partitions();
            cluster.start(node);
            cluster.configure(node, right);
            hit.lasts("another configuration", () -> {
                requireNoJoinAndRestart(scene, node, wrongNumber);
                correct(scene, node); // an overlapping fault may have changed another setting
            });
        }
    }

    private static void requireNoJoinAndRestart(Scene scene, int node, int wrongNumber) {
        SimCluster cluster = scene.cluster();
        if (cluster.isUp(node) && cluster.configurationInForce(node).partitions() == wrongNumber) {
            if (cluster.node(node)
                    .ring()
                    .filter(ring -> ring.partitions() != wrongNumber)
                    .isPresent()) {
                throw cluster.failure("Node " + node + " has joined with a wrong number of partitions");
            }
            cluster.kill(node);
            scene.start(node);
        }
    }

    /** A node that has not joined cannot know the right number of partitions, so the other nodes must refuse it. */
    private static boolean hasJoined(SimCluster cluster, int node) {
        try {
            return ClusterFile.read(cluster.disk(node).copy(0))
                    .filter(file -> file.clusterId() != 0)
                    .isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ClusterConfig drawn(Scene scene, ClusterConfig right, Kind kind) {
        Consumer<ClusterOptions> change = switch (kind) {
            case PARTITIONS -> options -> options.partitions = wrongPartitions(scene.cluster());
            case AGREEMENT -> options -> options.frameMaxBytes += 1 << 10;
            case OWN_BUSINESS ->
                options -> {
                    options.heartbeatMillis = scene.between(20, 90);
                    options.electionTimeoutMillis = scene.between(200, 600);
                    options.snapshotLogBytes = scene.between(1, 64) << 10;
                    options.logMemoryBytes = scene.between(0, 16) << 10;
                    options.maxInflightMessages = scene.between(1, 64);
                    if (options.changesReads) {
                        OtherReads.draw(scene.random(), options);
                    }
                };
        };
        return scene.cluster().file(right.ringRecord(), change);
    }

    /** Returns a number that the cluster has never had, but that a valid file can have. */
    private static int wrongPartitions(SimCluster cluster) {
        return cluster.ring().partitions() + Math.max(1, cluster.ring().firstPartitions());
    }

    private static void correct(Scene scene, int node) {
        SimCluster cluster = scene.cluster();
        ClusterConfig found = cluster.configurationOf(node);
        if (!isRight(cluster, found)) {
            cluster.configure(node, cluster.file(found.ringRecord()));
        }
        if (cluster.isUp(node) && !isRight(cluster, cluster.configurationInForce(node))) {
            cluster.kill(node);
            scene.start(node);
        }
    }

    /** Returns whether the file has the settings of the cluster. The ring in the file may be out of date. */
    private static boolean isRight(SimCluster cluster, ClusterConfig file) {
        return file.equals(cluster.file(file.ringRecord()));
    }
}
