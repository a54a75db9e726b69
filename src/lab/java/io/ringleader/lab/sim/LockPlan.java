package io.ringleader.lab.sim;

import io.ringleader.lab.sim.workload.Rivals;
import io.ringleader.lab.sim.workload.Workload;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * How the clients of a run compete for locks.
 *
 * @param rivals these clients also work during the faults
 * @param hasContest whether the run begins with a {@link Contest}
 * @param wrongClocks whose wall clocks are wrong while the rivals race in the contest
 * @param crashesWithLocks whether a transaction holds locks when all nodes lose their power
 */
record LockPlan(
        Optional<Rivals.Habits> rivals, boolean hasContest, Contest.WrongClocks wrongClocks, boolean crashesWithLocks) {
    /**
     * Only transactions of several partitions take locks. Waits can be judged only if the machines are fast, and if no
     * tiny limit for proxies makes commands wait. Rivals need room for their items. Only dense rivals also work beside
     * flushes, because the flushes should meet waiting transactions, too.
     */
    static LockPlan draw(Random random, Plan plan) {
        boolean hasLocks = plan.cluster.partitions > 1;
        boolean isTimed = hasLocks && plan.hasFastMachines && plan.proxies.stateMaxBytes() == 0;
        boolean hasContest = isTimed && random.nextInt(4) < (plan.proxies.count() > 0 ? 3 : 1);
        boolean keepsItems = !plan.load.mayFill() && plan.mix.flushes() == 0;
        boolean hasRivals = hasContest || plan.theme == Theme.TRANSACTIONS || random.nextInt(8) == 0;
        Optional<Rivals.Habits> rivals =
                hasRivals && keepsItems ? Optional.of(Rivals.Habits.draw(random)) : Optional.empty();
        boolean crashesWithLocks = isTimed && random.nextBoolean();
        boolean bansLocks = plan.mix.flushes() > 0 || plan.workloads.contains(Workload.BACKUPS);
        if (hasLocks && !plan.load.mayFill() && random.nextInt(hasRivals || bansLocks ? 2 : 8) == 0) {
            rivals = Optional.of(Rivals.Habits.drawDense(random));
            hasContest = isTimed;
        }
        return new LockPlan(rivals, hasContest, drawWrongClocks(random, plan), crashesWithLocks);
    }

    /** A contest allows no error, so a gateway needs room for all rivals. A rival may send two copies of a transaction. */
    Map<String, Integer> neededSizes() {
        return rivals.filter(_ -> hasContest)
                .map(habits -> habits.clients() + habits.guests().size())
                .map(all -> Map.of("transactions that are unfinished", 2 * all, "transactions that are open", all))
                .orElse(Map.of());
    }

    /** The other workloads expect wrong clocks of nodes only in some runs. */
    private static Contest.WrongClocks drawWrongClocks(Random random, Plan plan) {
        if (random.nextInt(plan.clocksApart ? 2 : 3) > 0) {
            return Contest.WrongClocks.NONE;
        }
        return plan.clocksApart ? Contest.WrongClocks.ALL : Contest.WrongClocks.PROXIES;
    }

    @Override
    public String toString() {
        return rivals.map(habits -> ", rivals " + habits).orElse("")
                + (hasContest ? ", a contest with wrong clocks at " + wrongClocks : "")
                + (crashesWithLocks ? ", locks at the power loss" : "");
    }
}
