package io.ringleader.lab.sim.check;

import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.raft.Configuration;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Checks that a whole zone may fail at any moment, if {@code ringleader check} says so for every ring so far: the
 * voters in the other zones must always be a majority, even while replicas move.
 */
public final class ZoneWatch {
    private static final long LOOK_MILLIS = 50;

    private final SimCluster cluster;
    /** The zones that no ring so far needs for a majority. */
    private final Set<String> dispensable = new TreeSet<>();

    private long version;

    public ZoneWatch(SimCluster cluster) {
        this.cluster = cluster;
        cluster.nodes().forEach(node -> cluster.member(node).zone().ifPresent(dispensable::add));
    }

    /** A group drops a damaged replica before it has a new one, and then needs all other voters. */
    public void stop() {
        dispensable.clear();
    }

    public void watch() {
        RingRecord record = cluster.ring();
        if (record.version() > version + 1) {
            return; // a ring was in force too briefly to be seen
        } else if (record.version() > version) {
            version = record.version();
            Ring ring = record.ring();
            dispensable.removeIf(
                    zone -> IntStream.range(0, ring.partitions()).anyMatch(each -> needs(ring.replicas(each), zone)));
        }
        for (int partition = 0; partition < record.partitions(); partition++) {
            int leader = cluster.leaderOf(partition);
            if (leader != 0 && version > 1) {
                require(partition, cluster.rafts(leader).get(partition).configuration());
            }
        }
        if (!dispensable.isEmpty()) {
            cluster.world().after(LOOK_MILLIS, this::watch);
        }
    }

    private void require(int partition, Configuration voters) {
        for (String zone : dispensable) {
            if (!voters.isMajority(voter -> !isIn(ServerIds.nodeOf(voter), zone))) {
                throw cluster.failure("A partition depends on one zone: " + partition + " needs " + zone);
            }
        }
    }

    private boolean needs(List<Integer> nodes, String zone) {
        return 2 * nodes.stream().filter(node -> isIn(node, zone)).count() >= nodes.size();
    }

    private boolean isIn(int node, String zone) {
        return cluster.member(node).zone().equals(Optional.of(zone));
    }
}
