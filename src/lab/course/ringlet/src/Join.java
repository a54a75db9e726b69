import io.ringleader.driver.Replica;
import io.ringleader.raft.Created;
import java.util.List;
import java.util.Optional;

/**
 * Stage 5: moves one partition to the nodes that the ring wants. At each start, a node makes a new Join for each of the
 * eight partitions. All ids are ids of replicas, such as 601 for partition 1 at node 6. This draft works only until a
 * node joins.
 */
final class Join {
    /** The id that a replica of this partition has at this node. */
    private final long self;

    /** The three voters at the first start of the cluster, on the ring without node 6. */
    private final List<Long> founders;

    /** The three voters on the ring of the current cluster file. Often, they are the founders. */
    private final List<Long> wanted;

    Join(long self, List<Long> founders, List<Long> wanted) {
        this.self = self;
        this.founders = founders;
        this.wanted = wanted;
    }

    /** Returns how this node starts its replica of the partition, or nothing if this node runs no such replica. */
    Optional<Created> identity() {
        // TODO Stage 5
        return wanted.contains(self) ? Optional.of(Created.voter(self, wanted)) : Optional.empty();
    }

    /** The node calls this once a second, as long as its replica of the partition runs. */
    void tick(Replica replica) {
        // TODO Stage 5
    }
}
