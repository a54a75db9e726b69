package io.ringleader.lab.sim;

import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Raft;
import io.ringleader.ring.Ring;
import io.ringleader.storage.DamagedFiles;
import io.ringleader.storage.DataDirectory;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.snapshot.SnapshotFiles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Decides whether a fault may hit a node now. The atlas knows which voters of every partition are damaged or lost. It
 * allows a fault only if a majority of the voters stays undamaged. So every acknowledged write stays recoverable.
 *
 * <p>The atlas finds the voters in the logs, not in the ring, because replicas may still be moving to the nodes of a
 * new ring. Several configurations can matter at once: the newest committed configuration, and each newer configuration
 * in the log of any replica, because the group may still commit it. In a joint configuration, both the old and the new
 * voters need an undamaged majority.
 *
 * <p>The disks know their own damage ({@link MemoryDisk#damages}). When a damaged file is deleted or written again, the
 * damage is gone. But a replica that was lost with its disk never comes back: the node creates a new replica with
 * another id. So the old replica counts as lost until the group has committed a configuration without it.
 *
 * <p>The atlas does not cover a replica that loses its newest writes without noticing. Such a replica has forgotten
 * votes and entries that it acknowledged, and the other replicas cannot always repair this. So no {@link DiskFault}
 * causes such a loss, see {@code docs/verification.md}.
 */
public final class FaultAtlas {
    /**
     * The newest configuration that is known to be committed. {@code index} is the commit index of the replica that had
     * this configuration.
     */
    private record Committed(long index, Configuration configuration) {}

    private final SimCluster cluster;
    private final Map<Integer, Committed> committed = new HashMap<>();
    /** The rings that operators want to put into force. A ring leaves this list when a newer ring is in force. */
    private final List<RingRecord> wanted = new ArrayList<>();

    private int repartitions;

    public FaultAtlas(SimCluster cluster) {
        this.cluster = cluster;
    }

    // ---- who votes

    /**
     * Looks for the newest committed configuration of each partition, and remembers it. Call this method often.
     * Otherwise a replica may be lost before the atlas has seen which configuration the replica had committed.
     */
    public void look() {
        if (repartitions < cluster.repartitions()) {
            repartitions = cluster.repartitions();
            committed.clear();
            wanted.clear();
            wanted.add(cluster.ring()); // the new partitions still move to the nodes that this ring names
        }
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            for (int node : cluster.nodes()) {
                Raft raft = cluster.rafts(node).get(partition);
                Committed known = committed.get(partition);
                if (raft != null && (known == null || raft.commitIndex() > known.index())) {
                    Configuration configuration = raft.configurationAt(raft.commitIndex());
                    if (!configuration.voters().isEmpty()) {
                        committed.put(partition, new Committed(raft.commitIndex(), configuration));
                    }
                }
            }
        }
    }

    /**
     * Returns the sets of voters of the partition. There are several sets while the configuration changes. In each set,
     * a majority must stay undamaged. The result is empty if no replica has committed a configuration yet.
     */
    private Set<List<Long>> halves(int partition) {
        look();
        List<Configuration> configurations = new ArrayList<>();
        Committed known = committed.get(partition);
        if (known != null) {
            configurations.add(known.configuration());
            for (int node : cluster.nodes()) {
                Raft raft = cluster.rafts(node).get(partition);
                if (raft != null && raft.lastIndex() > known.index()) {
                    configurations.add(raft.configuration());
                }
            }
        }
        Set<List<Long>> halves = new HashSet<>();
        for (Configuration each : configurations) {
            halves.add(each.voters());
            halves.add(each.nextVoters());
        }
        halves.remove(List.<Long>of());
        return halves;
    }

    /** Returns whether the undamaged replicas on these nodes are a majority of each set of voters of the partition. */
    private boolean isEnough(int partition, IntPredicate nodes) {
        Set<List<Long>> halves = halves(partition);
        return !halves.isEmpty() && halves.stream().allMatch(half -> isEnough(partition, half, nodes));
    }

    private boolean isEnough(int partition, List<Long> half, IntPredicate nodes) {
        long whole = half.stream()
                .filter(server -> nodes.test(ServerIds.nodeOf(server))
                        && isThere(partition, server)
                        && isReadable(ServerIds.nodeOf(server)))
                .count();
        return 2 * whole > half.size();
    }

    /**
     * Returns whether these nodes have an undamaged majority of the replicas of every partition. This must be true for
     * the current voters, and also for the replicas in each ring that operators want to put into force.
     */
    public boolean isEnough(Set<Integer> nodes) {
        return mayBearAllWanted(nodes::contains)
                && IntStream.range(0, cluster.config().partitions())
                        .allMatch(partition -> isEnough(partition, nodes::contains));
    }

    // ---- what is damaged

    private boolean isThere(int partition, long server) {
        int node = ServerIds.nodeOf(server);
        Raft raft = cluster.rafts(node).get(partition);
        return cluster.nodes().contains(node) && raft != null && raft.id() == server;
    }

    /**
     * Returns whether the disk of the node has no damage. Damage to the log costs the node all its replicas. Damage to
     * a snapshot costs only one replica, but to be safe, the atlas treats it in the same way. A node never reads its trash.
     * It reads its files from before a repartition only while it has a stub.
     */
    private boolean isReadable(int node) {
        MemoryDisk disk = cluster.disk(node);
        return !disk.isAboutToLie()
                && disk.damages().stream()
                        .allMatch(damage -> DamagedFiles.isSetAside(damage.path())
                                || (damage.path().startsWith("before-ring-") && !mayHaveStub(disk))
                                || damage.path().startsWith(DataDirectory.TRASH + "/"));
    }

    private static boolean mayHaveStub(MemoryDisk disk) {
        return disk.paths().stream()
                .flatMap(path -> SnapshotFiles.idAt(NodeLoader.SNAPSHOT_DIRECTORY, path).stream())
                .anyMatch(snapshot -> snapshot.point().equals(NextFiles.FIRST));
    }

    /** Returns whether the disk of the node still has everything that the node has promised to keep. */
    public boolean isWhole(int node) {
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            int of = partition;
            if (halves(partition).stream()
                    .flatMap(List::stream)
                    .anyMatch(server -> ServerIds.nodeOf(server) == node && !isThere(of, server))) {
                return false;
            }
        }
        return isReadable(node);
    }

    // ---- what may happen

    /**
     * Called before an operator puts a new ring into force. Returns false if the operator must not do this. Suppose the
     * new ring places a partition on nodes 1, 2 and 3, but the disks of nodes 1 and 2 are damaged. Then the partition
     * would be lost as soon as these two nodes notice the damage.
     */
    public boolean expect(RingRecord ring) {
        if (!mayBear(ring, node -> true)) {
            return false;
        }
        wanted.add(ring);
        return true;
    }

    private boolean mayBearAllWanted(IntPredicate nodes) {
        wanted.removeIf(ring -> ring.version() < cluster.ring().version());
        return wanted.stream().allMatch(ring -> mayBear(ring, nodes));
    }

    /**
     * Returns whether the ring places a majority of each partition's replicas on nodes that match {@code nodes} and
     * have undamaged disks.
     */
    private boolean mayBear(RingRecord ring, IntPredicate nodes) {
        Ring placed = ring.ring();
        return IntStream.range(0, ring.partitions()).mapToObj(placed::replicas).allMatch(replicas -> {
            long whole = replicas.stream()
                    .filter(node -> nodes.test(node) && isReadable(node))
                    .count();
            return 2 * whole > replicas.size();
        });
    }

    /** A node that has lost one replica earlier may still have the only replica of another partition. */
    public boolean mayEmpty(int node) {
        return !isReadable(node) || mayDamage(node);
    }

    /** Returns whether the node may lose durable data now. During a switch, the atlas does not know all new voters. */
    public boolean mayDamage(int node) {
        if (cluster.isSwitching() || !mayBearAllWanted(other -> other != node)) {
            return false;
        }
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            int of = partition;
            Set<List<Long>> halves = halves(partition);
            boolean isEnough = halves.stream()
                    .filter(half -> half.stream().anyMatch(server -> ServerIds.nodeOf(server) == node))
                    .allMatch(half -> isEnough(of, half, other -> other != node));
            if (halves.isEmpty() || !isEnough) {
                return false;
            }
        }
        return true;
    }

    /**
     * Lets the fault hit the disk of the node, if that is allowed.
     *
     * @return whether the fault happens now, or will happen at the next read, write or sync that it can hit
     */
    public boolean strike(int node, DiskFault fault, Random random) {
        boolean hit = (!fault.costsState() || mayDamage(node)) && fault.strike(cluster.disk(node), random);
        if (hit) {
            cluster.note("the disk of node " + node + " has the fault " + fault);
            cluster.mayFail(node);
        }
        return hit;
    }

    /**
     * Gives the node an empty directory. The node must be down. Call this method only if the node refuses to start
     * because its files are damaged, or if {@link #mayDamage} allows the loss of its whole disk.
     */
    public void empty(int node) {
        if (cluster.isUp(node)) {
            throw new IllegalStateException("Node " + node + " runs; its directory cannot be emptied.");
        }
        look();
        cluster.emptyDisk(node);
        cluster.disk(node).faults().clear();
    }
}
