package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.LockTimes;
import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.store.command.Notice;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Numbers the attempts of this gateway, and knows which are unfinished. An attempt is finished when all participants know its
 * outcome. Then the participants may forget it.
 */
final class UnfinishedAttempts {
    private static final long LATER_NANOS = 50 * Clock.NANOS_PER_MILLI;
    private static final long IDLE_NANOS = 1_000 * Clock.NANOS_PER_MILLI;
    private static final long FORGET_BYTES = 64;

    private record Unfinished(TwoPhaseCommit attempt, VoteTimer timer) {}

    final Router router;
    final TransactionMemory memory;
    /** How long a plain command waits for a key that a transaction locks, before the command fails. */
    final int lockWaitMillis;
    /** How many attempts have withdrawn because of a wound. */
    long wounds;

    private final int self;
    private final Loop loop;
    private final Clock clock;

    /** By number. */
    private final TreeMap<Long, Unfinished> unfinished = new TreeMap<>();
    /**
     * By partition: the numbers of the {@link #unfinished} attempts in which the partition takes part. The partition
     * may forget all transactions with numbers below these. Suppose partition 1 has no majority, so its attempts stay
     * unfinished: the other partitions still forget the transactions that do not need partition 1.
     */
    private final List<TreeSet<Long>> unfinishedIn;
    /** Partitions that still remember finished transactions of this gateway. */
    private final SortedSet<Integer> remembering = new TreeSet<>();

    private long lastNumber;
    private long lastFinishedNanos;

    UnfinishedAttempts(Coordinator.Settings settings, Loop loop, Clock clock, Router router, TransactionMemory memory) {
        this.loop = loop;
        this.clock = clock;
        this.router = router;
        this.memory = memory;
        self = settings.self();
        lockWaitMillis = (int) (LockTimes.commandsFail(settings.timeoutNanos()) / Clock.NANOS_PER_MILLI);
        unfinishedIn =
                Stream.generate(TreeSet<Long>::new).limit(router.partitions()).toList();
    }

    TransactionId newId() {
        return new TransactionId(self, router.incarnation.current(), ++lastNumber);
    }

    void add(TwoPhaseCommit attempt, VoteTimer timer) {
        unfinished.put(attempt.id.number(), new Unfinished(attempt, timer));
        for (int partition : attempt.partitions) {
            unfinishedIn.get(partition).add(attempt.id.number());
        }
    }

    void onFinished(TwoPhaseCommit attempt) {
        Unfinished removed = unfinished.remove(attempt.id.number());
        require(removed != null && removed.attempt == attempt, "an attempt finishes once");
        lastFinishedNanos = clock.monotonicNanos();
        for (int partition : attempt.partitions) {
            unfinishedIn.get(partition).remove(attempt.id.number());
            if (attempt.mayLeaveRecords()) {
                remembering.add(partition);
            }
        }
        attempt.request.unpin();
    }

    void onNotice(Notice notice) {
        Unfinished found = unfinished.get(notice.id().number());
        if (found != null && found.attempt.id.equals(notice.id())) {
            found.attempt.onNotice(notice);
        }
    }

    /** Returns the lowest number of all unfinished attempts in which the partition takes part. */
    long oldest(int partition) {
        return unfinishedIn.get(partition).first();
    }

    /** Runs the task after a short time. */
    void later(Runnable task) {
        loop.schedule(LATER_NANOS, task);
    }

    // ---- time

    /** Withdraws the attempts whose votes take too long, and the waiters whose clients could no longer use a commit. */
    void withdrawOverdue() {
        audit(this::areIndexed, "each partition knows exactly its unfinished attempts");
        long nowNanos = clock.monotonicNanos();
        for (Unfinished each : List.copyOf(unfinished.values())) {
            TwoPhaseCommit.Owner request = each.attempt.request;
            audit(request::hasMemory, "attempts keep a claim");
            if (each.timer.tick(nowNanos)) {
                Marks.reached("a coordinator withdraws a transaction that waits too long");
                each.attempt.withdraw();
            } else if (each.attempt.isWaiting() && (request.isNearlyLate() || request.isGivenUp())) {
                each.attempt.withdraw();
            }
        }
    }

    /** Tells the partitions to forget the finished transactions, if this gateway has had no attempt for a while. */
    void forgetIfIdle() {
        if (!isEmpty() || clock.monotonicNanos() - lastFinishedNanos < IDLE_NANOS) {
            return;
        }
        expect(memory.isUnused(), "no partition waits for a finished attempt");
        TransactionId last = new TransactionId(self, router.incarnation.current(), Math.max(1, lastNumber));
        for (int partition : remembering) {
            router.askTransaction(
                    partition,
                    out -> TransactionCommands.forget(out, last, true),
                    FORGET_BYTES,
                    0,
                    ResultHandler.IGNORE,
                    0);
        }
        remembering.clear();
    }

    private boolean areIndexed() {
        int parts = 0;
        for (TwoPhaseCommit attempt : all()) {
            for (int partition : attempt.partitions) {
                if (!unfinishedIn.get(partition).contains(attempt.id.number())) {
                    return false;
                }
                parts++;
            }
        }
        return parts == unfinishedIn.stream().mapToInt(Set::size).sum();
    }

    // ---- questions

    /** Whether this process has begun the attempt under its present incarnation. */
    boolean isMine(TransactionId id) {
        return id.node() == self && id.incarnation() == router.incarnation.current();
    }

    boolean isUnfinished(TransactionId id) {
        return isMine(id) && unfinished.containsKey(id.number());
    }

    boolean isEmpty() {
        return unfinished.isEmpty();
    }

    boolean areAllForgotten() {
        return isEmpty() && remembering.isEmpty();
    }

    List<TwoPhaseCommit> all() {
        return unfinished.values().stream().map(Unfinished::attempt).toList();
    }

    /** Returns how many attempts this process has begun. */
    long count() {
        return lastNumber;
    }
}
