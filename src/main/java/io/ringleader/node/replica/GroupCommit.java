package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.loop.LoopRef;
import io.ringleader.node.persist.DiskSpace;
import io.ringleader.node.persist.LogWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the records that the groups must write to the log. At the end of each burst of tasks, it passes them to the
 * log loop as one write. Each write has a number, its token. Some actions must wait until a write is durable: for
 * example, a vote may be sent only after it is on the disk. Such an action waits here until the log loop reports the
 * token of the write.
 */
final class GroupCommit {
    /** After a late write, a disk counts as slow for this many times {@link RaftTimes#slowDiskNanos}. */
    private static final int SLOW_MEMORY = 5;

    private record Held(long token, Runnable action) {}

    /** In the order of the tokens. */
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    private List<LogWriter.Append> appends = new ArrayList<>();

    private final Stall writes = new Stall();
    private DiskSpace space = DiskSpace.UNKNOWN;
    /** One write at a time is timed, from {@link #timedNanos} until it is durable. */
    private long timedToken;

    private long timedNanos;
    /** When {@link #syncs} last found that a write waited for too long. */
    private long lateNanos = Long.MIN_VALUE / 2;

    void add(LogWriter.Append append) {
        appends.add(append);
    }

    /** Returns what the log loop has last reported. */
    DiskSpace space() {
        return space;
    }

    void onDiskSpace(DiskSpace found) {
        space = found;
    }

    boolean isDurable(long token) {
        return token <= writes.done();
    }

    long lastToken() {
        return writes.handed();
    }

    /** Returns the token of the write that contains, or will contain, everything that was added so far. */
    long token() {
        return appends.isEmpty() ? lastToken() : lastToken() + 1;
    }

    /** Called at the end of a burst. Passes the added records to the log loop. */
    void handOver(LoopRef<LogWriter> log, long nowNanos) {
        if (!appends.isEmpty()) {
            long token = writes.onHandOver(nowNanos);
            if (timedToken <= writes.done()) {
                timedToken = token;
                timedNanos = nowNanos;
            }
            List<LogWriter.Append> written = appends;
            appends = new ArrayList<>();
            log.run(writer -> writer.append(token, written));
        }
    }

    /** Whether the log has something to write, but nothing has become durable for this long. */
    boolean checkStalled(long nanos, long nowNanos) {
        return writes.nanos(nowNanos) >= nanos;
    }

    /**
     * Returns how fast the disk is. Called regularly. A disk is slow if a write has waited for longer than {@link RaftTimes#slowDiskNanos},
     * including its wait for the previous sync. The disk then counts as slow for a few seconds. Suppose the writes of
     * all nodes take about this long: if only the present write counted, leaderships would move back and
     * forth.
     */
    Health.Syncs syncs(RaftTimes times, long nowNanos) {
        long slowNanos = times.slowDiskNanos();
        boolean isLate = timedToken > writes.done() && nowNanos - timedNanos >= slowNanos;
        lateNanos = isLate || checkStalled(slowNanos, nowNanos) ? nowNanos : lateNanos;
        if (checkStalled(times.diskHangsNanos(), nowNanos)) {
            return Health.Syncs.HANGING;
        }
        return nowNanos - lateNanos < SLOW_MEMORY * slowNanos ? Health.Syncs.SLOW : Health.Syncs.FAST;
    }

    /**
     * Runs the action as soon as the write with this token is durable. If the write is durable already, runs the action
     * immediately.
     */
    void whenDurable(long token, Runnable action) {
        expect(token <= token(), "an action waits only for a write that exists");
        if (token > writes.done()) {
            held.add(new Held(token, action));
        } else {
            action.run();
        }
    }

    void onDurable(long token) {
        require(token <= lastToken(), "the log reports only writes that it has received");
        writes.onDone(token);
        while (!held.isEmpty() && held.peek().token() <= token) {
            held.poll().action().run();
        }
    }
}
