package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.NodeObserver;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.node.apply.PartitionTimes;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.StepObserver;
import io.ringleader.store.command.CommandBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;

/**
 * Requires that the time stamps in a log never advance faster than the true time, counted from any earlier command, and
 * that a leader loses no time except for the delays of entries. So the check finds a wrong time even if no item or hold
 * happens to end meanwhile. All monotonic clocks must be right. A wrong wall clock may advance the stamps only at the reboot
 * of a partition's only replica.
 */
public final class Stamps implements NodeObserver {
    /** Each leader may gain a millisecond by rounding. */
    private static final long ROUNDING_MILLIS = 20;

    /** The store of a new replica may begin to count this much later than its Raft. */
    private static final long START_MILLIS = 150;

    private record Position(int partition, long index, long term) {}

    /** @param leadMillis by how much the stamps of later entries may be ahead of the true time */
    private record Time(long stampMillis, long leadMillis) {
        static final Time NONE = new Time(0, Long.MAX_VALUE);
    }

    private final LongSupplier trueMillis;
    private final IntToLongFunction jumpedMillis;
    private final boolean mayPause;
    private final Map<Position, Time> times = new HashMap<>();

    /**
     * @param jumpedMillis by partition: the errors of wall clocks that it may have counted so far
     * @param mayPause whether nodes may stand still, and lose this time
     */
    public Stamps(LongSupplier trueMillis, IntToLongFunction jumpedMillis, boolean mayPause) {
        this.jumpedMillis = jumpedMillis;
        this.mayPause = mayPause;
        this.trueMillis = trueMillis;
    }

    @Override
    public NodeObserver afterRepartition() {
        return new Stamps(trueMillis, jumpedMillis, mayPause);
    }

    @Override
    public StepObserver of(int node, int partition) {
        return new StepObserver() {
            /** The least lead of all times that this replica has learned. */
            private long leastMillis = PartitionTimes.BEGIN_MILLIS - trueMillis.getAsLong();

            @Override
            public void effectsTaken(Raft raft, Effects effects) {
                for (Durable durable : effects.durables()) {
                    if (durable instanceof Entry entry && raft.isLeader() && entry.term() == raft.term()) {
                        onAppended(partition, raft, entry, leastMillis);
                    }
                    if (durable instanceof Entry entry && PartitionTimes.hasStamp(entry)) {
                        leastMillis = Math.min(leastMillis, stampOf(entry) - trueMillis.getAsLong());
                    } else if (durable instanceof SnapshotPoint || mayPause) {
                        leastMillis = Long.MIN_VALUE;
                    }
                }
            }
        };
    }

    private void onAppended(int partition, Raft raft, Entry entry, long leastMillis) {
        Position at = new Position(partition, entry.index(), entry.term());
        long index = entry.index() - 1;
        Time time = times.getOrDefault(new Position(partition, index, LogTerms.at(raft, index)), Time.NONE);
        if (PartitionTimes.hasStamp(entry)) {
            long stampMillis = Math.max(time.stampMillis, stampOf(entry));
            long leadMillis = stampMillis - trueMillis.getAsLong();
            long unexcusedMillis = leadMillis - jumpedMillis.applyAsLong(partition);
            boolean hasCommands = CommandBatch.commandCount(entry.bytes(), entry.offset()) > 0;

            if (unexcusedMillis - ROUNDING_MILLIS > time.leadMillis) {
                throw new SimulationFailure(
                        "The time jumps ahead: " + (unexcusedMillis - time.leadMillis) + " ms at " + at);
            } else if (hasCommands && leadMillis + START_MILLIS < leastMillis) {
                throw new SimulationFailure("A leader loses time: " + (leastMillis - leadMillis) + " ms at " + at);
            }
            time = new Time(stampMillis, hasCommands ? Math.min(unexcusedMillis, time.leadMillis) : time.leadMillis);
        }
        times.put(at, time);
    }

    private static long stampOf(Entry entry) {
        return CommandBatch.timeMillis(entry.bytes(), entry.offset());
    }
}
