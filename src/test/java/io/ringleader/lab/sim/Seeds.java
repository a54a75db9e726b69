package io.ringleader.lab.sim;

import io.ringleader.lab.sim.workload.Rivals;
import io.ringleader.lab.sim.workload.Workload;
import java.util.stream.LongStream;

/** Finds seeds by what they draw, because each new draw of the simulator changes the plans of all seeds. */
final class Seeds {
    private Seeds() {}

    /** Returns the seeds from this seed on whose rivals form a ring or a crowd, or have guests. */
    static LongStream withDenseRivals(long first) {
        return LongStream.iterate(first, seed -> seed + 1)
                .filter(seed -> new Plan(seed)
                        .locks
                        .rivals()
                        .filter(Rivals.Habits::isDense)
                        .isPresent());
    }

    /** Returns the seeds of short runs without proxies whose clients record a history. */
    static LongStream withHistory() {
        return LongStream.iterate(1, seed -> seed + 1).filter(seed -> {
            Plan plan = new Plan(seed);
            return plan.isShort
                    && plan.proxies.count() == 0
                    && plan.workloads.contains(Workload.HISTORY)
                    && plan.workloads.size() <= 2
                    && plan.tempo == 1
                    && plan.cluster.nodes == 3
                    && plan.cluster.replicas >= 3
                    && plan.cluster.partitions > 1
                    && plan.load.keepsUp();
        });
    }
}
