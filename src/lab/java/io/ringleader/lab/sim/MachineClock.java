package io.ringleader.lab.sim;

import io.ringleader.loop.Clock;
import io.ringleader.storage.ClockFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The two clocks of one machine. Both can run too fast or too slow. The monotonic clock stands still while the machine
 * is asleep, and can jump ahead, but it never goes back. The wall clock can be wrong by an offset, and it can stand
 * still.
 */
public final class MachineClock implements Clock {
    /** The Unix time at the beginning of the world. */
    public static final long WALL_ORIGIN_MILLIS = 1_700_000_000_000L;

    /** A real clock begins again at a reboot. This clock moves ahead instead, because a note would then end locks early. */
    private static final long REBOOT_NANOS = 3_600_000 * NANOS_PER_MILLI;

    /** A running node counts at most this much of each jump, see docs/guarantees.md. */
    private static final long COUNTED_JUMP_MILLIS = 3_000;

    /** A node counts at most this much of a reboot, see docs/guarantees.md. */
    private static final long COUNTED_REBOOT_MILLIS = 86_400_000;

    /** A jump of the monotonic clock, and the reading before the jump. */
    private record Jump(long fromNanos, long millis) {}

    /** At this true time, the time of these partitions may have leapt ahead by this much. */
    private record Leap(long atNanos, long millis, IntPredicate partitions) {}

    /** The clock has run at this rate between two true times. */
    private record FastRun(long fromNanos, long toNanos, double rate) {
        long gainedNanos(long untilNanos) {
            return (long) ((Math.clamp(untilNanos, fromNanos, toNanos) - fromNanos) * (rate - 1));
        }
    }

    /** The lowest and the highest time that a wall clock has shown. */
    public record WallTimes(long lowestMillis, long highestMillis) {}

    /** Follows the wall clock through its jumps. */
    public final class Watch {
        private long lowestMillis = wallMillis();
        private long highestMillis = lowestMillis;

        private void look() {
            lowestMillis = Math.min(lowestMillis, wallMillis());
            highestMillis = Math.max(highestMillis, wallMillis());
        }

        public WallTimes end() {
            look();
            watches.remove(this);
            return new WallTimes(lowestMillis, highestMillis);
        }
    }

    private final VirtualWorld world;
    private final List<Watch> watches = new ArrayList<>();
    private final List<Jump> jumpsSinceBoot = new ArrayList<>();
    /** Includes the reboots. */
    private final List<Jump> allJumps = new ArrayList<>();

    private final List<Leap> leaps = new ArrayList<>();
    private final List<FastRun> fastRuns = new ArrayList<>();
    private final String machine;
    private int reboots;
    private double rate = 1;
    /** The true time when the rate was last changed. */
    private long trueNanos;

    /** The time of this machine when the rate was last changed. It does not include {@link #aheadNanos}. */
    private long ownNanos;
    /** The sum of all jumps of the monotonic clock, minus the time for which the machine was asleep. */
    private long aheadNanos;

    private boolean asleep;
    private long asleepSinceNanos;

    private long offsetMillis;
    private boolean frozen;
    private long frozenMillis;

    MachineClock(VirtualWorld world, String machine) {
        this.world = world;
        this.machine = machine;
    }

    @Override
    public Optional<String> monotonicOrigin() {
        return Optional.of("boot " + reboots + " of " + machine);
    }

    /** Gives the monotonic clock another origin. No process may run. */
    void reboot() {
        reboots++;
        allJumps.add(new Jump(monotonicNanos(), REBOOT_NANOS / NANOS_PER_MILLI));
        aheadNanos += REBOOT_NANOS;
        jumpsSinceBoot.clear();
    }

    /** Called when a node starts. The node cannot tell the jumps since its last note from the time of its stop. */
    void onStart(long notedNanos) {
        jumpsSinceBoot.stream().filter(jump -> jump.fromNanos >= notedNanos).forEach(jump -> leap(jump.millis));
    }

    /**
     * Called when a node starts after a reboot, and has the only replicas of these partitions. The node cannot tell the error of
     * the wall clock from the time of its stop.
     *
     * @param noted the moment of the node's last note
     * @param notedBy the clock that has shown this moment
     */
    void onStartAfterReboot(ClockFile.Moment noted, MachineClock notedBy, IntPredicate partitions) {
        long errorMillis = skewMillis(wallMillis(), monotonicNanos())
                - notedBy.skewMillis(noted.wallMillis(), noted.monotonicNanos());
        if (errorMillis > 0) {
            leaps.add(new Leap(world.elapsedNanos(), Math.min(errorMillis, COUNTED_REBOOT_MILLIS), partitions));
        }
    }

    /** Returns how far the wall clock was ahead of the monotonic clock without its jumps, given a reading of both clocks. */
    private long skewMillis(long wallMillis, long monotonicNanos) {
        long jumpedMillis = allJumps.stream()
                .filter(jump -> jump.fromNanos < monotonicNanos)
                .mapToLong(Jump::millis)
                .sum();
        return wallMillis - ((monotonicNanos - world.startNanos()) / NANOS_PER_MILLI - jumpedMillis);
    }

    /** Returns whether this clock has or had this origin. */
    boolean hadOrigin(String origin) {
        return origin.endsWith(" of " + machine);
    }

    private void leap(long millis) {
        leaps.add(new Leap(world.elapsedNanos(), millis, _ -> true));
    }

    /** Returns by how much this clock may have made the time of this partition leap ahead so far. */
    long leaptMillisOf(int partition) {
        long millis = 0;
        for (Leap leap : leaps) {
            millis += leap.partitions.test(partition) ? leap.millis : 0;
        }
        return millis;
    }

    /** Returns by how much this clock may have made the time of a partition leap ahead before this true time. */
    long leaptMillis(long beforeNanos) {
        long millis = 0;
        for (Leap leap : leaps) {
            millis += leap.atNanos < beforeNanos ? leap.millis : 0;
        }
        return millis;
    }

    boolean hasJumped() {
        return !jumpsSinceBoot.isEmpty();
    }

    @Override
    public long monotonicNanos() {
        return world.startNanos() + (asleep ? asleepSinceNanos : elapsedNanos()) + aheadNanos;
    }

    @Override
    public long wallMillis() {
        return WALL_ORIGIN_MILLIS + offsetMillis + (frozen ? frozenMillis : elapsedNanos() / NANOS_PER_MILLI);
    }

    /** Returns for how long this clock has run at its rates, without its jumps. */
    public long elapsedNanos() {
        return ownNanos + (long) ((world.elapsedNanos() - trueNanos) * rate);
    }

    /**
     * Converts the delay of a timer from this clock to true time. For example, if this clock runs twice as fast as true
     * time, a timer of 10 ms fires after 5 ms. If the rate changes later, timers that are already set do not change.
     */
    long trueNanosOf(long delayNanos) {
        return rate == 1 ? delayNanos : (long) (delayNanos / rate);
    }

    /** Changes the speed of both clocks. With a rate of 2, they run twice as fast as true time from now on. */
    public void setRate(double newRate) {
        if (rate > 1) {
            fastRuns.add(new FastRun(trueNanos, world.elapsedNanos(), rate));
        }
        ownNanos = elapsedNanos();
        trueNanos = world.elapsedNanos();
        rate = newRate;
    }

    /** Returns how much this clock has gained before this true time, by leaps and by running too fast. */
    long gainedNanos(long beforeNanos) {
        long nanos = rate > 1 ? new FastRun(trueNanos, world.elapsedNanos(), rate).gainedNanos(beforeNanos) : 0;
        for (FastRun run : fastRuns) {
            nanos += run.gainedNanos(beforeNanos);
        }
        return nanos + leaptMillis(beforeNanos) * NANOS_PER_MILLI;
    }

    public double rate() {
        return rate;
    }

    /** Stops the monotonic clock until {@link #wake}. The wall clock goes on. */
    void sleep() {
        if (!asleep) {
            asleep = true;
            asleepSinceNanos = elapsedNanos();
        }
    }

    void wake() {
        if (asleep) {
            asleep = false;
            aheadNanos += asleepSinceNanos - elapsedNanos();
        }
    }

    /** Lets the monotonic clock jump ahead, as when a virtual machine is moved. */
    public void jumpAhead(long millis) {
        jumpsSinceBoot.add(new Jump(monotonicNanos(), millis));
        allJumps.add(jumpsSinceBoot.getLast());
        aheadNanos += millis * NANOS_PER_MILLI;
        leap(COUNTED_JUMP_MILLIS);
    }

    public Watch watch() {
        Watch watch = new Watch();
        watches.add(watch);
        return watch;
    }

    public long offsetMillis() {
        return offsetMillis;
    }

    /** Sets how far the wall clock is ahead of the true time; negative if it is behind. */
    public void setOffsetMillis(long millis) {
        watches.forEach(Watch::look);
        offsetMillis = millis;
        watches.forEach(Watch::look);
    }

    /** Stops the wall clock, or lets it continue with the right time. */
    public void freeze(boolean freeze) {
        frozen = freeze;
        frozenMillis = elapsedNanos() / NANOS_PER_MILLI;
    }
}
