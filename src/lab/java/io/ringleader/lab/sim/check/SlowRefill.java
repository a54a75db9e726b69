package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Raft;
import io.ringleader.ring.Ring;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.store.item.Item;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Gives one node of a cluster at rest a new disk twice: first behind fast links, and then behind links of little bandwidth.
 * The second refill must not need much more traffic than the first refill. The cluster must have the sizes of real nodes,
 * because a small chunk is fast on any link.
 *
 * <p>The two refills may come from different leaders. Each replica takes its snapshots at other times, so one leader may
 * have a much longer log after its snapshot. The comparison allows for this difference.
 */
public final class SlowRefill {
    private static final int ITEMS = 20;
    private static final int VALUE_BYTES = 100_000;
    private static final long REST_MILLIS = 5_000;
    /** For all that does not depend on the bandwidth. */
    private static final long BASE_MILLIS = 60_000;

    /** @param storedBytes the size of the snapshots and entries that the leaders had to send */
    private record Refill(long receivedBytes, long storedBytes) {}

    private final SimCluster cluster;
    private final int partition;
    private final int node;
    private final long bitsPerSecond;

    public SlowRefill(SimCluster cluster, Random random) {
        this.cluster = cluster;
        partition = random.nextInt(cluster.config().partitions());
        List<Integer> replicas = cluster.ring().ring().replicas(partition);
        node = replicas.get(random.nextInt(replicas.size()));
        bitsPerSecond = 1_000_000L << random.nextInt(3);
    }

    /** Returns false if the partition has too few replicas to survive the loss of a disk, or no room for large items. */
    public boolean run() {
        if (cluster.ring().ring().replicas(partition).size() < 3 || !writeLargeItems()) {
            return false;
        }
        Refill fast = refill(BASE_MILLIS);
        limitLinks(bitsPerSecond);
        Refill slow = refill(BASE_MILLIS + 2 * fast.receivedBytes() * Byte.SIZE * 1_000 / bitsPerSecond);
        limitLinks(0);
        long expectedBytes = fast.receivedBytes() - fast.storedBytes() + slow.storedBytes();
        if (slow.receivedBytes() > expectedBytes * 3 / 2) {
            throw cluster.failure(
                    FailureKind.LIVENESS,
                    "A slow link carries copies: node " + node + " has received " + slow.receivedBytes()
                            + " bytes instead of " + expectedBytes);
        }
        cluster.awaitEqualReplicas();
        return true;
    }

    /** Writes each item twice, so that a snapshot is shorter than the log. */
    private boolean writeLargeItems() {
        TextClient client = cluster.client(node);
        boolean areStored = true;
        for (int i = 0; i < 2 * ITEMS && areStored; i++) {
            String key = cluster.keyOf(partition, i % ITEMS);
            areStored = (i >= ITEMS || hasRoomFor(key))
                    && client.ask(TextClient.set(key, 0, "v".repeat(VALUE_BYTES)))
                            .equals("STORED");
        }
        client.close();
        return areStored;
    }

    /**
     * Returns whether a new large item fits beside the durable items on each node of the partition. The large items are
     * durable too, and alone they nearly fill the memory of a small cache.
     */
    private boolean hasRoomFor(String key) {
        long roomBytes = cluster.config().limits().memoryBytes() - Item.sizeBytes(key.length(), VALUE_BYTES);
        Ring ring = cluster.ring().ring();
        return ring.replicas(partition).stream().allMatch(id -> durableBytesOn(id, ring) <= roomBytes);
    }

    /** Takes the largest replica of each partition, because a follower may not have applied the last write yet. */
    private long durableBytesOn(int id, Ring ring) {
        return IntStream.range(0, ring.partitions())
                .filter(each -> ring.replicas(each).contains(id))
                .mapToLong(each -> ring.replicas(each).stream()
                        .filter(cluster::isUp)
                        .mapToLong(replica -> cluster.probe(replica).durableBytes(each))
                        .reduce(0, Math::max))
                .sum();
    }

    /** Gives the node a new disk, and runs until the node votes again. */
    private Refill refill(long maxMillis) {
        cluster.awaitPlacement();
        cluster.runMillis(REST_MILLIS);
        int replicas = cluster.rafts(node).size();
        long beforeBytes = receivedBytes();
        cluster.crash(node);
        cluster.wipe(node);
        cluster.start(node);
        Map<Integer, Long> storedBytes = new HashMap<>();
        cluster.runUntil(
                () -> {
                    measureLeaders(storedBytes);
                    return votingReplicas() == replicas;
                },
                maxMillis + cluster.options().slowWorkMillis(),
                "node " + node + " is refilled");
        return new Refill(
                receivedBytes() - beforeBytes,
                storedBytes.values().stream().mapToLong(Long::longValue).sum());
    }

    private long votingReplicas() {
        return cluster.rafts(node).values().stream().filter(Raft::isVoter).count();
    }

    /** Measures each partition once, when the node's new replica has first heard from the leader. */
    private void measureLeaders(Map<Integer, Long> storedBytes) {
        cluster.rafts(node).forEach((each, raft) -> {
            if (raft.leader() != HardState.NOBODY && cluster.leaderOf(each) != 0) {
                storedBytes.computeIfAbsent(each, this::storedBytesAtLeader);
            }
        });
    }

    /** Returns the size of what an empty replica needs: the whole log, or else the snapshot and the later entries. */
    private long storedBytesAtLeader(int group) {
        int leader = cluster.leaderOf(group);
        Raft raft = cluster.rafts(leader).get(group);
        if (raft.logBase().index() == 0) {
            return raft.logBytes();
        }
        String path = SnapshotFiles.pathOf(NodeLoader.SNAPSHOT_DIRECTORY, new SnapshotId(group, raft.snapshot()));
        return cluster.disk(leader).content(path).length + raft.logBytesAfterSnapshot();
    }

    private void limitLinks(long rate) {
        cluster.note("the links of node " + node + (rate == 0 ? " are fast" : " carry " + rate + " bit/s"));
        cluster.nodes()
                .forEach(other -> cluster.world().limitLink(SimCluster.host(node), SimCluster.host(other), rate));
    }

    private long receivedBytes() {
        return cluster.nodes().stream()
                .mapToLong(other -> cluster.world().bytesSent(SimCluster.host(other), SimCluster.host(node)))
                .sum();
    }
}
