package io.ringleader.driver;

import io.ringleader.machinecheck.CheckSearch;
import io.ringleader.machinecheck.MachineUnderTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Tests a {@link StateMachine} against all that Raft can do to it, in any test framework:
 *
 * <pre>{@code
 * StateMachineCheck.run(Tickets::new, (random, group) -> {
 *     for (int i = 0; i < 50; i++) {
 *         group.submit(("guest" + random.nextInt(20)).getBytes(UTF_8));
 *         group.read(new byte[0]);
 *     }
 * });
 * }</pre>
 *
 * <p>Raft hides crashes, partitions and lost messages. A machine meets them only as a replay of the log, a question that
 * other replicas do not get, a save, a load, or a repeated command. So the check needs no network, thread or file. It
 * plays your script with 100 seeds, first without a fault, and then with each of these faults at one of two replicas.
 * Both replicas must return the same bytes for each call.
 *
 * <p>Equal states may have different snapshots. A machine may keep local timers and metrics, but no result may depend
 * on them. The check treats all that {@code load} restores as replicated state, so leave timers and metrics out of the
 * snapshot.
 *
 * <p>The check finds only mistakes that your script reaches. It also misses:
 *
 * <ul>
 *   <li>a clock that is only compared with a distant deadline;
 *   <li>a random number, a static field or a clock finer than milliseconds, if no result shows it;
 *   <li>an order that differs only between Java processes, such as the order of {@code Set.of}.
 * </ul>
 */
public final class StateMachineCheck {
    /** Even a clock that counts seconds moves in this time. */
    private static final Duration PAUSE = Duration.ofMillis(1_010);

    private StateMachineCheck() {}

    /** What your program does with its group. */
    @FunctionalInterface
    public interface Script {
        /**
         * Makes some dozens of calls, and reads often. Use about 20 keys: with many more keys, the commands rarely meet,
         * and with fewer keys, a {@code HashMap} never grows, which hides mistakes that depend on its order. A call may
         * depend on earlier results, and the script may assert what it expects of them.
         *
         * @param random draw all choices from it, so that each run of the check is the same
         * @param group begins with a new machine, so declare counters such as client numbers inside the script
         * @throws Exception fails the check
         */
        void run(Random random, Group group) throws Exception;
    }

    /** Stands in for the replicas. */
    public interface Group {
        /** Returns the result of {@link StateMachine#apply}, for a command that your program never repeats. */
        byte[] submit(byte[] command);

        /**
         * Returns the result of {@link StateMachine#apply}, for a command that your program repeats after
         * {@code UNKNOWN}. The log may then have a copy of the command, even behind later commands. The copy must change
         * no later result. If the copy is the next command, it must return the same result as the original, because
         * your program gets the result of the copy. A read may report the index of the copy: the replica without the
         * copy gets this index by {@link StateMachine#beforeApply}, without a call of {@code apply}.
         */
        byte[] submitUntilKnown(byte[] command);

        /** Returns the result of {@link StateMachine#query}, or throws its exception, which the script may catch. */
        byte[] read(byte[] question);
    }

    /**
     * Runs the check on the calling thread. It takes at least a second, so that a machine's clock moves.
     *
     * @param machines returns a new machine in its initial state. The check asks for thousands of machines, and closes
     *     each machine that is {@link AutoCloseable}
     * @param script runs once for each seed
     * @throws AssertionError names the seed, the broken rule, its remedy, and a short list of calls that shows the mistake
     * @throws IllegalArgumentException if {@code machines} returns null, or the same machine twice
     */
    public static void run(Supplier<? extends StateMachine> machines, Script script) {
        run(machines, script, PAUSE);
    }

    static void run(Supplier<? extends StateMachine> machines, Script script, Duration pause) {
        new CheckSearch(
                        () -> new AdaptedMachine(machines.get()),
                        (random, recorder) -> script.run(random, new RecordedGroup(recorder)),
                        pause)
                .run();
    }

    private record AdaptedMachine(StateMachine original) implements MachineUnderTest {
        @Override
        public void beforeApply(long index) {
            original.beforeApply(index);
        }

        @Override
        public byte[] apply(byte[] command) {
            return original.apply(command);
        }

        @Override
        public byte[] query(byte[] question) {
            return original.query(question);
        }

        @Override
        public void save(OutputStream out) throws IOException {
            original.save(out);
        }

        @Override
        public void load(InputStream in) throws IOException {
            original.load(in);
        }
    }

    private record RecordedGroup(CheckSearch.Recorder recorder) implements Group {
        @Override
        public byte[] submit(byte[] command) {
            return recorder.submit(command);
        }

        @Override
        public byte[] submitUntilKnown(byte[] command) {
            return recorder.submitUntilKnown(command);
        }

        @Override
        public byte[] read(byte[] question) {
            return recorder.read(question);
        }
    }
}
