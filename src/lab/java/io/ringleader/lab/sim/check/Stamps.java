package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.NodeObserver;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.node.apply.PartitionTimes;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Raft;
import io.ringleader.raft.StepObserver;
import io.ringleader.store.CommandBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Requires that the time stamps in a log never advance faster than the true time, counted from any earlier command. So
 * the check finds a jump of the time even if no item or hold happens to end early. All monotonic clocks must be right.
 */
public final class Stamps implements NodeObserver {
    /** Each leader may gain a millisecond by rounding. */
    private static final long ROUNDING_MILLIS = 20;

    private record Position(int partition, long index, long term) {}

    /** @param leadMillis by how much the stamps of later entries may be ahead of the true time */
    private record Time(long stampMillis, long leadMillis) {
        static final Time NONE = new Time(0, Long.MAX_VALUE);
    }

    private final LongSupplier trueMillis;
    private final Map<Position, Time> times = new HashMap<>();

    public Stamps(LongSupplier trueMillis) {
        this.trueMillis = trueMillis;
    }

    @Override
    public StepObserver of(int node, int partition) {
        return new StepObserver() {
            @Override
            public void effectsTaken(Raft raft, Effects effects) {
                for (Durable durable : effects.durables()) {
                    if (durable instanceof Entry entry && raft.isLeader() && entry.term() == raft.term()) {
                        long index = entry.index() - 1;
                        long term = index == raft.logBase().index()
                                ? raft.logBase().term()
                                : raft.entry(index).term();
                        Time before = times.getOrDefault(new Position(partition, index, term), Time.NONE);
                        Position position = new Position(partition, entry.index(), entry.term());
                        times.put(position, PartitionTimes.hasStamp(entry) ? check(position, entry, before) : before);
                    }
                }
            }
        };
    }

    private Time check(Position position, Entry entry, Time before) {
        long stampMillis = Math.max(before.stampMillis, CommandBatch.timeMillis(entry.bytes(), entry.offset()));
        long leadMillis = stampMillis - trueMillis.getAsLong();
        if (leadMillis - ROUNDING_MILLIS > before.leadMillis) {
            throw new SimulationFailure(
                    "The time jumps ahead: by " + (leadMillis - before.leadMillis) + " ms at " + position);
        }
        boolean hasCommands = CommandBatch.commandCount(entry.bytes(), entry.offset()) > 0;
        return new Time(stampMillis, hasCommands ? Math.min(leadMillis, before.leadMillis) : before.leadMillis);
    }
}
