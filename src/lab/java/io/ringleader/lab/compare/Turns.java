package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lets systems take turns on this machine. One system runs, and all other systems are frozen, because even an idle cluster
 * raises the p99 of its neighbours. So each system warms up only once, although the turns are short.
 */
final class Turns {
    /** The compilers are quiet if they take less than this share of a system's processor time. */
    static final int QUIET_PERCENT = 5;

    static final int WARM_UP_LIMIT_SECONDS = 120;
    /** The first part of each turn does not count. */
    static final double LEAD_IN_SECONDS = 0.3;
    /** How long one load of a warm-up should run, after its lead-in. */
    static final double WARM_LOAD_SECONDS = 0.5;

    private static final long QUIET_NANOS = 3_000_000_000L;

    interface Work<T> {
        T run() throws IOException, InterruptedException, BenchException;
    }

    interface Step<T> {
        void run(T subject) throws IOException, InterruptedException, BenchException;
    }

    final Conditions conditions = new Conditions();

    private final Path work;
    private final double warmUpLimitSeconds;
    private final Optional<Path> clockLibrary;
    private final List<Candidate> started = new ArrayList<>();
    private final Set<String> stillCompiling = new TreeSet<>();
    private Candidate running;

    /** @param work for data, on the disk to be measured */
    Turns(Path work, double warmUpLimitSeconds) throws IOException {
        this.work = work;
        this.warmUpLimitSeconds = warmUpLimitSeconds;
        clockLibrary = StoppedClock.compile(work);
    }

    /** Suppose the machine becomes slower and slower. In a fixed order, the last system would always seem slower. */
    static <S> List<S> order(List<S> systems, int round) {
        List<S> turn = new ArrayList<>(systems);
        if (round % 2 == 0) {
            Collections.reverse(turn);
        }
        return turn;
    }

    /** Starts a system with an empty directory, and gives it the turn. */
    void start(Candidate system) throws IOException {
        system.start(admit(system));
    }

    /** Gives the turn to a system that the caller will start in the returned directory. */
    Path admit(Candidate system) throws IOException {
        freezeRunning();
        Rounds.say("== " + system.name + " starts");
        system.place = started.stream().mapToInt(other -> other.place + 1).max().orElse(0);
        Path directory = Candidate.emptied(work.resolve("data" + system.place)).toAbsolutePath();
        if (clockLibrary.isPresent()) {
            system.clock = new StoppedClock(clockLibrary.get(), directory.resolve("clock"));
        }
        started.add(system);
        running = system;
        return directory;
    }

    void giveTo(Candidate system) throws IOException {
        if (!system.equals(running)) {
            freezeRunning();
            system.thaw();
            running = system;
        }
    }

    private void freezeRunning() throws IOException {
        if (running != null) {
            running.freeze();
            running = null;
        }
    }

    /** Repeats the loads until Java's compilers stay quiet through all of them. Other systems get only the first load. */
    <L> void warmUp(Candidate system, List<L> loads, Step<L> send)
            throws IOException, InterruptedException, BenchException {
        warmUp(system, List.of(), loads, send);
    }

    /**
     * Like the other {@code warmUp}, but begins with heavy loads, for up to half of the limit. Java compiles a method
     * after a number of calls, so heavy loads shorten the warm-up. Only {@code loads} decide whether the system is
     * warm.
     */
    <L> void warmUp(Candidate system, List<L> heavyLoads, List<L> loads, Step<L> send)
            throws IOException, InterruptedException, BenchException {
        giveTo(system);
        if (!system.runsJava()) {
            send.run(loads.get(0));
            return;
        }
        long begunNanos = System.nanoTime();
        if (!heavyLoads.isEmpty()) {
            repeatUntilQuiet(system, heavyLoads, send, begunNanos, warmUpLimitSeconds / 2);
            Rounds.say(system.javaName() + ": the warm-up goes on with the loads that will be measured");
        }
        if (repeatUntilQuiet(system, loads, send, begunNanos, warmUpLimitSeconds) >= QUIET_PERCENT) {
            stillCompiling.add(system.javaName());
        }
    }

    /** Returns the compilers' share of the processor time during the last repetition, in percent. */
    private static <L> double repeatUntilQuiet(
            Candidate system, List<L> loads, Step<L> send, long begunNanos, double limitSeconds)
            throws IOException, InterruptedException, BenchException {
        double percent;
        double seconds;
        do {
            ThreadTimes threads = new ThreadTimes(system.pids());
            threads.counting();
            long endNanos = System.nanoTime() + QUIET_NANOS;
            while (endNanos - System.nanoTime() > 0) {
                for (L load : loads) {
                    send.run(load);
                }
            }
            threads.counted();
            system.requireRunning();
            percent = threads.compilerPercent();
            seconds = (System.nanoTime() - begunNanos) / 1e9;
            Rounds.say(system.javaName() + ": after " + Math.round(seconds) + " s of warm-up, the compilers take "
                    + Figures.number(percent) + " %");
        } while (percent >= QUIET_PERCENT && seconds < limitSeconds);
        return percent;
    }

    /** Gives a system the turn, runs a load, and records its {@link #conditions}. */
    <T> T measure(Candidate system, Work<T> load) throws IOException, InterruptedException, BenchException {
        giveTo(system);
        System.gc(); // a pause of the generator during the load would count as latency
        return conditions.during(system, load);
    }

    /** Returns the lines that belong below each table. */
    String remarks() {
        return (stillCompiling.isEmpty()
                        ? ""
                        : "Java was still compiling when the warm-up of \"" + String.join("\" and \"", stillCompiling)
                                + "\" ended.\n")
                + (clockLibrary.isPresent() ? "" : "Idle systems in Java were not frozen.\n");
    }

    /** Prints a table with its conditions, and writes both into a file of the work directory. */
    void report(String file, String table) throws IOException {
        String text = table + "\n" + conditions.table() + "\n" + conditions.steal() + remarks();
        Rounds.say("\n" + text + "Written: " + Files.writeString(work.resolve(file), text));
    }

    void stop(List<? extends Candidate> systems) throws InterruptedException {
        for (Candidate system : systems) {
            system.discard();
            started.remove(system);
            running = system.equals(running) ? null : running;
        }
    }
}
