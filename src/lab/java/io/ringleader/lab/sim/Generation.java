package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingRecord;
import java.util.List;

/**
 * A cluster from one repartition to the next. Each generation has its own Raft groups, so it has its own checks of Raft.
 *
 * @param number how many repartitions came before
 */
record Generation(
        int number, ClusterConfig config, KeyFinder keys, List<NodeObserver> observers, LeaseHolders leaseHolders) {
    static Generation first(ClusterConfig config, List<NodeObserver> observers) {
        return new Generation(0, config, new KeyFinder(config.ringRecord(), "key"), observers, new LeaseHolders());
    }

    /** The keys get another prefix. Otherwise a client could get a key that another client has got for an old partition. */
    Generation next(RingRecord ring) {
        return new Generation(
                number + 1,
                config.following(ring),
                new KeyFinder(ring, "key" + (number + 1) + "_"),
                observers.stream().map(NodeObserver::afterRepartition).toList(),
                new LeaseHolders());
    }

    boolean hasPartitionsOf(RingRecord ring) {
        return config.ringRecord().partitioningMistake(ring).isEmpty();
    }
}
