package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.toMap;

import io.ringleader.driver.Replica;
import io.ringleader.driver.Settings;
import io.ringleader.raft.Created;
import io.ringleader.raft.RaftConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The replicas at this node. Each partition is a Raft group of its own, with its own leader and log. The library does the
 * elections (§5.2), the replication (§5.3), the files and the snapshots (§7).
 */
final class Replicas {
    /** Slower than the library's defaults, so that five nodes keep their leaders on one busy laptop (§5.6). */
    private static final RaftConfig TIMING = RaftConfig.builder()
            .heartbeat(Duration.ofMillis(200))
            .electionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(2))
            .build();

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final long SNAPSHOT_AFTER_LOG_BYTES = 4 * 1024 * 1024;

    private final Map<Integer, Replica> byPartition = new HashMap<>();

    /** In an old directory, each replica has the id of its node. A replica keeps its id for life. */
    private final boolean hasOldIds;

    /** @param onFailure hears if a replica stops, for example because its disk is full */
    Replicas(Ring ring, Node self, Path directory, Consumer<Throwable> onFailure) throws IOException {
        hasOldIds = ClusterFile.isOld(directory);
        for (int partition = 0; partition < Ring.PARTITIONS; partition++) {
            if (ring.nodesOf(partition).contains(self)) {
                Replica replica = start(ring, self, partition, directory.resolve("partition-" + partition));
                replica.stopped().whenComplete((_, failure) -> onFailure.accept(failure));
                byPartition.put(partition, replica);
            }
        }
    }

    /** After a restart, the replica loads its snapshot into the empty {@link Partition}, and applies the later entries. */
    private Replica start(Ring ring, Node self, int partition, Path directory) throws IOException {
        Map<Long, Node> voters =
                ring.nodesOf(partition).stream().collect(toMap(node -> replicaId(node, partition), node -> node));
        // The first record of the log names this replica, and all voters of its group.
        Created identity = Created.voter(
                replicaId(self, partition), voters.keySet().stream().sorted().toList());
        LongFunction<InetSocketAddress> addresses = id -> voters.get(id).raftAddress(partition);
        Settings settings = new Settings(TIMING, REQUEST_TIMEOUT, SNAPSHOT_AFTER_LOG_BYTES);
        return Replica.start(directory, identity, addresses, new Partition(Ringlet::log), settings);
    }

    private long replicaId(Node node, int partition) {
        return hasOldIds ? node.id() : node.replicaId(partition);
    }

    private long nodeId(long replicaId) {
        return hasOldIds ? replicaId : Node.idOf(replicaId);
    }

    /**
     * Works at a follower, too. {@code submit} passes a write to the leader, and completes when a quorum has the write on
     * disk and this replica has applied it. {@code read} writes nothing: it gets the commit index from a leader that a
     * quorum has just confirmed, and waits until this replica has applied that index (thesis §6.4).
     */
    CompletableFuture<String> execute(Request request) {
        Replica replica = byPartition.get(request.command().partition());
        if (request.command().verb() == Command.Verb.WHERE) {
            return CompletableFuture.completedFuture(describe(request.command().partition(), replica.status()));
        }
        CompletableFuture<byte[]> reply =
                request.command().isRead() ? replica.read(request.encode()) : replica.submit(request.encode());
        return reply.thenApply(bytes -> new String(bytes, ISO_8859_1));
    }

    /** Right after a failure, a replica may still name the old leader. */
    private String describe(int partition, Replica.Status status) {
        String leader = status.leader() == 0 ? "unknown" : "node " + nodeId(status.leader());
        return "partition " + partition + ", nodes "
                + status.voters().stream().map(this::nodeId).sorted().toList() + ", leader " + leader;
    }
}
