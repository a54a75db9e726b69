package io.ringleader.gateway.transaction;

import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.store.transaction.RunExecutor;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Group commit for runs: the runs that arrive while a run is in flight become the next {@link MergedRun}.
 * So they share their entries in the logs, and cannot abort each other. After a collision with another gateway, the next
 * merged run begins after a random pause. Gateways with popular keys {@linkplain TurnTaking take turns}.
 *
 * <p>No client waits long for another client:
 *
 * <ul>
 *   <li>The next merged run begins when the run in flight is {@linkplain #patienceNanos overdue}, or when the waiting runs fill it.
 *   <li>A run begins alone and at once if it is large, needs a slow partition, or has {@linkplain Run#hasTriedEnough tried
 *       enough}. Such a run has only one more attempt.
 *   <li>After a collision, short runs begin alone for a while. A merged run has many keys, and so collides more often. A
 *       short run would then wait longer for its turn than its commands take one by one.
 * </ul>
 */
final class RunMerger {
    private static final long PATIENCE_MIN_NANOS = 50 * Clock.NANOS_PER_MILLI;
    private static final long USUAL_MAX_NANOS = 50 * Clock.NANOS_PER_MILLI;
    /** Short runs begin alone for this time after a collision. */
    private static final long CONTENDED_NANOS = 1_000 * Clock.NANOS_PER_MILLI;
    /** The longest pause after a collision, in the usual times of a run. */
    private static final int PAUSE_MAX_RUNS = 6;

    /** Limit for the sum of the members' {@linkplain TransactionPlan#loadBytes loads}, which are only estimates. */
    private static final int LOAD_MAX_BYTES = RunExecutor.RESULTS_MAX_BYTES * 3 / 4;
    /** The newest run has a weight of 1 / SMOOTHING in {@link #resultBytes}. */
    private static final int SMOOTHING = 4;

    final TurnTaking turns = new TurnTaking();
    private final Coordinator coordinator;

    /** The merged runs for which a member waits. */
    private final Set<MergedRun> open = new LinkedHashSet<>();
    /** The merged run for which the next merged run waits; null if there is none. */
    private MergedRun inFlight;

    private boolean isPausing;
    private long contendedUntilNanos;

    /** The members of the next merged run. Each has claimed its memory, and keeps its own timeout. */
    private List<Run> waiting = new ArrayList<>();

    private long waitingLoadBytes;

    /** How long the last runs have waited for all their votes. */
    private long usualNanos;
    /** The average size of a command's result in the last runs. */
    private long resultBytes;

    RunMerger(Coordinator coordinator) {
        contendedUntilNanos = coordinator.clock.monotonicNanos();
        this.coordinator = coordinator;
    }

    void add(Run run) {
        if (mustBeAlone(run)) {
            begin(List.of(run), true);
            return;
        }
        waiting.add(run);
        waitingLoadBytes += run.plan.loadBytes(resultBytes);
        if (isFree() || waitingLoadBytes >= loadMaxBytes()) {
            beginWaiting();
        }
    }

    private boolean isFree() {
        return inFlight == null && !isPausing;
    }

    private boolean mustBeAlone(Run run) {
        long nowNanos = coordinator.clock.monotonicNanos();
        long slowSinceNanos = nowNanos - patienceNanos();
        for (int partition : run.plan.partitions()) {
            if (coordinator.router.status.isSilentSince(partition, slowSinceNanos)) {
                return true;
            }
        }
        return run.hasTriedEnough()
                || (run.plan.isShort() && nowNanos - contendedUntilNanos < 0)
                || run.plan.loadBytes(resultBytes) > loadMaxBytes() / 2;
    }

    private long loadMaxBytes() {
        return Math.min(Marks.size("load of a merged run", 2 << 10, LOAD_MAX_BYTES), coordinator.runMaxBytes() / 2);
    }

    /** Returns the time after which a missing vote shows that a partition is slow. */
    long patienceNanos() {
        return PATIENCE_MIN_NANOS + 2 * usualNanos;
    }

    // ---- beginning

    private void beginIfFree() {
        if (isFree() && !waiting.isEmpty()) {
            beginWaiting();
        }
    }

    private void beginWaiting() {
        List<Run> runs = waiting;
        waiting = new ArrayList<>();
        waitingLoadBytes = 0;
        beginTogether(runs);
    }

    /** Begins these runs now, in as few merged runs as possible. */
    void beginTogether(List<Run> runs) {
        List<Run> members = new ArrayList<>();
        long loadBytes = 0;
        for (Run run : runs) {
            if (mustBeAlone(run)) {
                begin(List.of(run), true);
                continue;
            }
            long moreBytes = run.plan.loadBytes(resultBytes);
            if (loadBytes + moreBytes > loadMaxBytes()) {
                begin(members, false);
                members = new ArrayList<>();
                loadBytes = 0;
            }
            members.add(run);
            loadBytes += moreBytes;
        }
        begin(members, false);
    }

    private void begin(List<Run> runs, boolean isAlone) {
        runs.forEach(Run::failIfUnwanted);
        List<Run> members = runs.stream().filter(run -> !run.isAnswered()).toList();
        if (!members.isEmpty()) {
            MergedRun merged = new MergedRun(coordinator, members, isAlone);
            open.add(merged);
            inFlight = isAlone ? inFlight : merged;
            merged.begin();
        }
    }

    // ---- what the merged runs report

    /** The usual time has a limit. Suppose one partition is always slow: otherwise all runs would wait for it. */
    void onAllVotes(long tookNanos) {
        usualNanos = Math.min(tookNanos, USUAL_MAX_NANOS);
    }

    void onResults(long bytesPerCommand) {
        resultBytes += (bytesPerCommand - resultBytes) / SMOOTHING;
    }

    void onObstacle() {
        contendedUntilNanos = coordinator.clock.monotonicNanos() + CONTENDED_NANOS;
    }

    /** Puts these members of a dead run before the waiting runs, so that a lasting obstacle is met again at the same place. */
    void repeat(List<Run> runs) {
        int place = 0;
        for (Run run : runs) {
            if (mustBeAlone(run)) {
                begin(List.of(run), true);
            } else {
                waiting.add(Math.min(place++, waiting.size()), run);
                waitingLoadBytes += run.plan.loadBytes(resultBytes);
            }
        }
    }

    /** Suppose the runs of two gateways have aborted each other. Without a pause, their next runs would collide, too. */
    void pause(int collisions) {
        pauseRandomly(usualNanos * Math.min(2 * collisions, PAUSE_MAX_RUNS));
    }

    /** A refusal at the gate costs little, so the run asks again soon. */
    void pauseUntilTurn() {
        pauseRandomly(2 * usualNanos);
    }

    /** Pauses for as long as the run has taken, so that a gateway that waits at its gate gets the next turn. */
    void endTurn() {
        turns.onCommitted();
        pauseFor(usualNanos);
    }

    private void pauseRandomly(long mostNanos) {
        pauseFor(coordinator.random.nextLong(Math.min(PATIENCE_MIN_NANOS, mostNanos) + 1));
    }

    private void pauseFor(long nanos) {
        if (!isPausing) {
            isPausing = true;
            coordinator.after(nanos, () -> {
                isPausing = false;
                beginIfFree();
            });
        }
    }

    /** Called after each answer that a merged run has got, and regularly. */
    void onProgress(MergedRun merged) {
        boolean isOver = !merged.isAwaited();
        if (isOver) {
            open.remove(merged);
        }
        if (merged == inFlight && (isOver || merged.isOverdue())) {
            inFlight = null;
        }
        beginIfFree();
    }

    void tick() {
        List.copyOf(open).forEach(MergedRun::tick);
    }

    boolean isEmpty() {
        return open.isEmpty() && waiting.isEmpty();
    }
}
