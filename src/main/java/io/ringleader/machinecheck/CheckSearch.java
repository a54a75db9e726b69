package io.ringleader.machinecheck;

import io.ringleader.machinecheck.CheckStep.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** One run of a {@code StateMachineCheck}: it tries all seeds and faults, and shrinks the simplest failure. */
public final class CheckSearch {
    /** Makes the calls that the search records. */
    public interface Script {
        void run(Random random, Recorder recorder) throws Exception;
    }

    private static final int SEEDS = 100;
    private static final int PLACES_PER_FAULT = 5;

    /** The calls of these seeds stay in memory, because replica B plays them again after the pause. */
    private static final int DELAYED_SEEDS = 10;

    private static final long DELAYED_MAX_BYTES = 32 << 20;

    /** A clock that counts milliseconds moves in this time. */
    private static final long SHRINK_PAUSE_NANOS = 1_100_000;

    private final Supplier<MachineUnderTest> machines;
    private final Script script;
    private final Duration pause;
    private final List<CheckReplay> delayed = new ArrayList<>();
    private long delayedBytes;
    private Object lastMachine;
    private CheckFailure simplest;

    /** @param pause between the replicas A and B, for some of the calls */
    public CheckSearch(Supplier<MachineUnderTest> machines, Script script, Duration pause) {
        this.machines = machines;
        this.script = script;
        this.pause = pause;
    }

    public void run() {
        long pauseEndNanos = System.nanoTime();
        for (int seed = 0; seed < DELAYED_SEEDS || (seed < SEEDS && isWorthTrying(CheckRule.DETERMINISM)); seed++) {
            // With small seeds, the first numbers of a Random are nearly equal.
            Random random = new Random(new SplittableRandom(seed).nextLong());
            List<CheckStep> calls = record(seed, random);
            if (seed < DELAYED_SEEDS) {
                playAtABeforeThePause(seed, calls);
                pauseEndNanos = System.nanoTime() + pause.toNanos();
            }
            tryFaults(seed, calls, random);
        }
        waitUntil(pauseEndNanos);
        delayed.forEach(replay -> keep(replay.playAtB()));
        if (simplest != null) {
            throw new CheckShrinker(simplest, this::playAgain).shrink().toError();
        }
    }

    /** Shrinking cannot afford the pause, so this method also plays short beginnings of the script. */
    private void playAtABeforeThePause(int seed, List<CheckStep> calls) {
        for (int count = calls.size(); count > 0 && delayedBytes < DELAYED_MAX_BYTES; count = count * 2 / 3) {
            CheckReplay replay = replay(seed, calls.subList(0, count));
            delayed.add(replay);
            delayedBytes += replay.memoryBytes();
        }
    }

    private MachineUnderTest newMachine() {
        MachineUnderTest machine = machines.get();
        Object original = machine.original();
        if (original == null || original == lastMachine) {
            throw new IllegalArgumentException("The check has got " + (original == null ? "null" : "a used machine")
                    + ", but needs a new machine each time. Pass a constructor, such as Tickets::new.");
        }
        lastMachine = original;
        return machine;
    }

    private CheckReplay replay(int seed, List<CheckStep> steps) {
        return new CheckReplay(this::newMachine, seed, steps);
    }

    /** Runs the script, and returns its calls. */
    private List<CheckStep> record(int seed, Random random) {
        Throwable thrown = null;
        Recorder recorder;
        try (CheckMachine machine = new CheckMachine(this::newMachine)) {
            recorder = new Recorder(machine);
            try {
                script.run(random, recorder);
            } catch (Exception | AssertionError e) {
                thrown = e;
            }
        }
        CheckReplay replay = replay(seed, recorder.calls);
        keep(replay.playAtB());
        if (thrown != null && simplest == null) { // otherwise the machine's mistake may explain the script's failure
            throw replay.failureOfScript(thrown).toError();
        }
        return recorder.calls;
    }

    private void tryFaults(int seed, List<CheckStep> calls, Random random) {
        for (CheckRule rule : EnumSet.range(CheckRule.QUERY, CheckRule.RESTART_AND_COPY)) {
            for (int i = 0; i < PLACES_PER_FAULT && isWorthTrying(rule); i++) {
                List<CheckStep> steps = CheckFaults.insert(rule, calls, random);
                if (!steps.isEmpty()) {
                    keep(replay(seed, steps).playAtB());
                }
            }
        }
    }

    private boolean isWorthTrying(CheckRule rule) {
        return simplest == null || rule.isBefore(simplest.rule());
    }

    private void keep(CheckFailure failure) {
        if (failure != null && failure.isSimplerThan(simplest)) {
            simplest = failure;
        }
    }

    /** Plays some of the steps of the simplest failure. */
    private CheckFailure playAgain(List<CheckStep> steps) {
        CheckReplay replay = replay(simplest.seed(), steps);
        if (simplest.rule() == CheckRule.DETERMINISM) {
            waitUntil(System.nanoTime() + SHRINK_PAUSE_NANOS);
        }
        return replay.playAtB();
    }

    private static void waitUntil(long endNanos) {
        while (System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(endNanos - System.nanoTime());
        }
    }

    /** Passes the calls of the script to one machine, and remembers them. */
    public static final class Recorder {
        private final List<CheckStep> calls = new ArrayList<>();
        private final CheckMachine machine;
        private long lastIndex;

        Recorder(CheckMachine machine) {
            this.machine = machine;
        }

        public byte[] submit(byte[] command) {
            lastIndex += 2;
            return call(new CheckStep(Kind.APPLY, lastIndex, command.clone(), false, false));
        }

        public byte[] submitUntilKnown(byte[] command) {
            lastIndex += 2;
            return call(new CheckStep(Kind.APPLY, lastIndex, command.clone(), true, false));
        }

        public byte[] read(byte[] question) {
            return call(new CheckStep(Kind.QUERY, 0, question.clone(), false, false));
        }

        private byte[] call(CheckStep step) {
            calls.add(step);
            byte[] result = machine.call(step);
            return result == null ? null : result.clone();
        }
    }
}
