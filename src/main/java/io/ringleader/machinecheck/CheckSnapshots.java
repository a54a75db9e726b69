package io.ringleader.machinecheck;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Finds a clock in the state of a machine, even if no result shows it. Different snapshots alone prove nothing: a right
 * machine may keep its items in a random order and compress them, or write the date. So two experiments must rule out
 * these causes. In doubt, the machine passes.
 */
final class CheckSnapshots {
    /** If chance decides the bytes of a snapshot, this many snapshots show it with near certainty. */
    private static final int TRIALS = 64;

    /** After this many replays in a row during which the clock has moved, the calls are too slow for the experiment. */
    private static final int SLOW_REPLAYS_MAX = 8;

    private CheckSnapshots() {}

    /** @param first the snapshot of one machine after the calls; {@code second} is the snapshot of another machine */
    static boolean showAClock(Supplier<MachineUnderTest> machines, List<CheckStep> calls, byte[] first, byte[] second) {
        try {
            return !Arrays.equals(first, second)
                    && agreeWhileTheClockStandsStill(machines, calls)
                    && stillDifferAfterLoad(machines, first, second);
        } catch (Exception | AssertionError _) {
            return false; // another rule reports this mistake
        }
    }

    /** Rules out chance: machines that get the calls within the same millisecond must always save the same bytes. */
    private static boolean agreeWhileTheClockStandsStill(Supplier<MachineUnderTest> machines, List<CheckStep> calls)
            throws IOException {
        byte[] previous = null;
        long previousBeganMillis = 0;
        int agreements = 0;
        int slowReplays = 0;
        while (agreements < TRIALS && slowReplays < SLOW_REPLAYS_MAX) {
            long beganMillis = System.currentTimeMillis();
            byte[] snapshot = snapshotAfter(machines, calls);
            if (System.currentTimeMillis() != previousBeganMillis) {
                slowReplays++;
            } else if (Arrays.equals(snapshot, previous)) {
                agreements++;
                slowReplays = 0;
            } else {
                return false;
            }
            previous = snapshot;
            previousBeganMillis = beganMillis;
        }
        return agreements == TRIALS;
    }

    private static byte[] snapshotAfter(Supplier<MachineUnderTest> machines, List<CheckStep> calls) throws IOException {
        try (CheckMachine machine = new CheckMachine(machines)) {
            calls.forEach(call -> CheckReplay.call(machine, call));
            return machine.save();
        }
    }

    /**
     * Rules out a date that {@code load} skips: new machines load each snapshot and save it again. Each snapshot must
     * always give the same bytes, and these must not be the bytes of the other snapshot in another order.
     */
    private static boolean stillDifferAfterLoad(Supplier<MachineUnderTest> machines, byte[] first, byte[] second)
            throws IOException {
        byte[][] savedAgain = new byte[2][];
        for (int i = 0; i < TRIALS; i++) {
            int which = Integer.bitCount(i) % 2; // no period, so a clock or a counter cannot follow the turns
            try (CheckMachine machine = new CheckMachine(machines)) {
                machine.load(which == 0 ? first : second);
                byte[] saved = machine.save();
                Arrays.sort(saved);
                boolean isUnstable = savedAgain[which] != null && !Arrays.equals(saved, savedAgain[which]);
                if (isUnstable || Arrays.equals(saved, savedAgain[1 - which])) {
                    return false;
                }
                savedAgain[which] = saved;
            }
        }
        return true;
    }
}
