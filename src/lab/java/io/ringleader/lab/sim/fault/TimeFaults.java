package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.Draws.pick;
import static io.ringleader.lab.sim.fault.Fault.Trait.BREAKS_LEASES;
import static io.ringleader.lab.sim.fault.Fault.Trait.FAST_CLOCK;
import static io.ringleader.lab.sim.fault.Fault.Trait.HARMLESS;
import static io.ringleader.lab.sim.fault.Fault.Trait.LATE;
import static io.ringleader.lab.sim.fault.Fault.Trait.WRONG_CLOCK;

import io.ringleader.lab.sim.MachineClock;
import java.util.List;
import java.util.Random;

/** Faults of clocks, and pauses of whole machines. */
public final class TimeFaults {
    static final List<Fault> ALL = List.of(
            Fault.of("wall clock jumps", TimeFaults::jump, WRONG_CLOCK, HARMLESS),
            Fault.of("wall clock stands still", TimeFaults::freeze, WRONG_CLOCK, HARMLESS),
            Fault.ofProcess("power loss that sets the wall clock wrong", TimeFaults::coldStart, WRONG_CLOCK),
            Fault.of("clock drift", TimeFaults::drift, WRONG_CLOCK, FAST_CLOCK, LATE, BREAKS_LEASES),
            // Leases need monotonic clocks that neither jump nor stop.
            Fault.ofProcess("machine asleep", hit -> NodeFaults.pause(hit, hit.cluster()::sleep), LATE, BREAKS_LEASES)
                    .onlyIf(TimeFaults::hasNoLeases),
            Fault.ofProcess("monotonic clock jumps", TimeFaults::jumpAhead, FAST_CLOCK, BREAKS_LEASES)
                    .onlyIf(TimeFaults::hasNoLeases));

    private static final long HOUR_MILLIS = 3_600_000;

    private TimeFaults() {}

    /** Returns by how much a clock is wrong: up to a second, a minute, five hours or four months, ahead or behind. */
    public static long anyOffsetMillis(Random random) {
        long span = pick(random, 1_000L, 70_000L, 5 * HOUR_MILLIS, 3_000 * HOUR_MILLIS);
        return random.nextLong(2 * span) - span;
    }

    private static boolean hasNoLeases(Hit hit) {
        return !hit.cluster().options().changesReads
                && !hit.cluster().options().reads.reliesOnClocks();
    }

    private static void jump(Hit hit) {
        long offsetMillis = anyOffsetMillis(hit.random());
        hit.cluster().note("the clock of " + hit.node() + " is off by " + offsetMillis + " ms");
        hit.cluster().skew(hit.node(), offsetMillis);
        hit.lasts("wrong wall clock", () -> hit.cluster().skew(hit.node(), 0));
    }

    private static void freeze(Hit hit) {
        MachineClock clock = hit.cluster().clock(hit.node());
        clock.freeze(true);
        hit.lasts("frozen wall clock", () -> clock.freeze(false));
    }

    private static void coldStart(Hit hit) {
        hit.cluster().crash(hit.node());
        jump(hit);
    }

    /** The speeds of two machines differ at most as much as the configuration allows. */
    private static void drift(Hit hit) {
        MachineClock clock = hit.cluster().clock(hit.node());
        double apart = 1 + hit.cluster().options().reads.clockDriftMaxPercent() / 100.0;
        clock.setRate(StrictMath.pow(apart, hit.random().nextDouble() - 0.5));
        hit.lasts("drifting", () -> clock.setRate(1));
    }

    /** This happens when a virtual machine is moved. */
    private static void jumpAhead(Hit hit) {
        hit.cluster().clock(hit.node()).jumpAhead(1 + Math.abs(anyOffsetMillis(hit.random())));
    }
}
