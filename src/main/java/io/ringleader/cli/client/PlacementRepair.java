package io.ringleader.cli.client;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.ring.RingPlan;
import java.util.List;
import java.util.Optional;

/**
 * The change of the ring that gives a repartitioned cluster the placement of a new cluster. Suppose one partition has become 16:
 * all 16 begin their walks on the ring at one position, so an added node moves 2.5 times its fair share instead of 1.1 times.
 *
 * @param next the ring that replaces the ring in force
 * @param moves how many replicas the change moves
 */
public record PlacementRepair(RingRecord next, int moves) {
    /** Returns the repair of this ring; empty if its partitions have as many positions as a repair or the default would give. */
    public static Optional<PlacementRepair> of(RingRecord ring) {
        int positions = ring.firstPartitions();
        if (positions == 0 || positions >= Math.min(ring.partitions(), ClusterConfig.DEFAULT_PARTITIONS)) {
            return Optional.empty();
        }
        RingRecord next = ring.withFirstPartitions(ring.partitions()).withVersion(ring.version() + 1);
        return Optional.of(new PlacementRepair(
                next, RingPlan.of(ring.ring(), next.ring()).moves().size()));
    }

    /** Returns the repaired ring if a command may apply it without the operator: no replica moves, and the nodes accept it. */
    public static Optional<RingRecord> automatic(RingRecord ring, List<NodeReport> reports) {
        return of(ring).filter(repair -> repair.moves == 0)
                .map(PlacementRepair::next)
                .filter(next -> ring.protocolMistake(next, NodeReport.clusterVersionOf(reports))
                        .isEmpty());
    }

    /** Tells the operator how to repair the placement. */
    public String advice() {
        return "Each added node will move more data than in a new cluster. A change of the ring repairs this, and moves "
                + moves + " of " + next.partitions() * next.replicas() + " replicas once. When all nodes run release "
                + RingRecord.REPAIR_RELEASE + " or later, raise ring.first_partitions to " + next.firstPartitions()
                + " and ring.version to " + next.version() + ", and run \"ringleader plan\" and \"ringleader apply\".";
    }
}
