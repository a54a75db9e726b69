package io.ringleader.lab.sim;

import io.ringleader.lab.sim.workload.Rivals;
import java.util.Optional;
import java.util.Random;

/**
 * How the clients of a run compete for locks.
 *
 * @param rivals these clients also work during the faults
 * @param hasContest whether the run begins with a {@link Contest}
 * @param crashesWithLocks whether a transaction holds locks when all nodes lose their power
 */
record LockPlan(Optional<Rivals.Habits> rivals, boolean hasContest, boolean crashesWithLocks) {
    /**
     * Only transactions of several partitions take locks. Waits can be judged only if the machines are fast, and if no
     * tiny limit for proxies makes commands wait. Rivals need their items, so they bear no flush and no full memory.
     */
    static LockPlan draw(Random random, Plan plan) {
        boolean hasLocks = plan.cluster.partitions > 1;
        boolean isTimed = hasLocks && plan.hasFastMachines && plan.proxies.stateMaxBytes() == 0;
        boolean hasContest = isTimed && random.nextInt(4) < (plan.proxies.count() > 0 ? 3 : 1);
        boolean keepsItems = !plan.load.mayFill() && plan.mix.flushes() == 0;
        boolean hasRivals = hasContest || plan.theme == Theme.TRANSACTIONS || random.nextInt(8) == 0;
        return new LockPlan(
                hasRivals && keepsItems ? Optional.of(Rivals.Habits.draw(random)) : Optional.empty(),
                hasContest,
                isTimed && random.nextBoolean());
    }

    @Override
    public String toString() {
        return rivals.map(habits -> ", rivals " + habits).orElse("")
                + (hasContest ? ", a contest" : "")
                + (crashesWithLocks ? ", locks at the power loss" : "");
    }
}
