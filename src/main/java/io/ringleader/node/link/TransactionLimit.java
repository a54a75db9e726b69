package io.ringleader.node.link;

import io.ringleader.loop.Clock;
import io.ringleader.node.BatchRequest;
import io.ringleader.node.Environment;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.TransactionTally;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Limits the locks, records and holds that the transactions of proxies cause in the partitions of this node. Only the raft loop
 * uses this class, unless a method names another loop.
 *
 * <p>A leader does not let a PREPARE wait for room. Suppose it did: the COMMITs that free the room would wait behind this
 * PREPARE, because they use the same queue of the proxy. Instead, the leader {@linkplain #writeRefusal replaces} the PREPARE. The
 * coordinator then releases its other locks, and tries again after a pause. A session sends the commands of a refused run one
 * by one.
 */
final class TransactionLimit {
    /** A measurement visits all records, so it happens at most at this interval. */
    private static final long MEASURE_NANOS = 10 * Clock.NANOS_PER_MILLI;

    /**
     * What an admitted entry will add to the stores. It counts until a measurement includes this entry. Otherwise a proxy could
     * send megabytes of keys before the first of their locks is measured.
     *
     * @param index the index of the entry in the log of its partition
     */
    private record Charge(int partition, long index, Consumer<TransactionTally> addTo) {}

    private final Environment env;
    private final StoreHost stores;
    private final RaftHost replicas;
    private final long limitBytes;
    private final List<Charge> charges = new ArrayList<>();

    /** The last measurement, plus the charges. */
    private TransactionTally tally = new TransactionTally();

    private boolean isMeasuring;

    TransactionLimit(Environment env, StoreHost stores, RaftHost replicas, long limitBytes) {
        this.env = env;
        this.stores = stores;
        this.replicas = replicas;
        this.limitBytes = limitBytes;
    }

    /**
     * Returns the batch that the leader proposes in place of this batch of transaction entries, and charges it.
     *
     * @param admitsRuns whether the results of runs have room
     */
    BatchRequest admit(BatchRequest write, boolean admitsRuns) {
        byte[] bytes = write.bytes();
        int from = CommandBatch.HEADER_BYTES;
        CommandReader entry = new CommandReader().reset(bytes, from, bytes.length - from);
        ByteWriter changed = null; // most batches stay as they are, and need no copy
        int count = 0;
        for (; entry.next() && admitHold(write.partition(), entry); count++, from = entry.position()) {
            boolean isRefused = (entry.op() == Op.RUN && !admitsRuns) || !admitPrepare(write.partition(), entry);
            if (isRefused && changed == null) {
                changed = new ByteWriter();
                changed.putBytes(bytes, 0, from);
            }
            if (isRefused) {
                writeRefusal(changed, entry);
            } else if (changed != null) {
                changed.putBytes(bytes, from, entry.position() - from);
            }
        }
        if (changed != null) {
            byte[] batch = CommandBatch.cut(changed.array(), count, changed.length());
            return new BatchRequest(write.from(), write.id(), write.partition(), true, count, batch);
        }
        return count == write.commandCount() ? write : write.cutAfter(count, from);
    }

    /** Returns false if the entry begins a hold that has no room. A hold must wait then, because nobody would repeat it. */
    private boolean admitHold(int partition, CommandReader entry) {
        if (entry.op() != Op.HOLD || entry.exptime() == 0) {
            return true;
        }
        measureSoon();
        if (isOverfull()) {
            return false;
        }
        charge(partition, sum -> sum.addHolds(1));
        return true;
    }

    /** Returns false if the entry is a PREPARE or RUN that has no room. */
    private boolean admitPrepare(int partition, CommandReader entry) {
        if (entry.op() != Op.PREPARE && entry.op() != Op.RUN) {
            return true;
        }
        int[] participants = TransactionCommands.participants(entry.buffer(), entry.valueOffset());
        if (participants.length == 1) {
            return true; // a single participant commits at once, without locks and without a record
        }
        measureSoon();
        if (!hasRoom(partition)) {
            return false;
        }
        TransactionId id = TransactionId.read(entry.buffer(), entry.valueOffset());
        int keys = countKeys(entry);
        charge(partition, sum -> sum.addPrepared(partition, id, participants, keys));
        return true;
    }

    /**
     * Above the limit, each partition still has room for its equal share of the limit. Suppose 500 large transactions begin at
     * once, and all need partitions 0 and 1. Without shares, the PREPAREs of partition 0 would take all room, and no transaction
     * could commit.
     */
    private boolean hasRoom(int partition) {
        long shareBytes = limitBytes / replicas.groups().size();
        return tally.bytes() <= limitBytes || (tally.preparedBytes(partition) <= shareBytes && !isOverfull());
    }

    private boolean isOverfull() {
        return tally.bytes() > 2 * limitBytes;
    }

    /** Each command of a run counts as a key. */
    private static int countKeys(CommandReader prepare) {
        int from = TransactionCommands.partsAt(prepare.buffer(), prepare.valueOffset());
        int length = prepare.position() - from;
        int keys = 0;
        if (prepare.op() == Op.RUN) {
            CommandReader command = new CommandReader().reset(prepare.buffer(), from, length);
            while (command.next()) {
                keys++;
            }
        } else {
            PartReader part = new PartReader().reset(prepare.buffer(), from, length);
            while (part.next()) {
                keys++;
            }
        }
        return keys;
    }

    /**
     * Writes a FORGET in place of the PREPARE or RUN. Its vote is NOTHING, which tells the coordinator that this partition has
     * not prepared the transaction. Like the PREPARE, the FORGET also removes the records of the coordinator's finished
     * transactions. Otherwise these records could keep the room that the next attempt needs.
     */
    private static void writeRefusal(ByteWriter out, CommandReader prepare) {
        TransactionId id = TransactionId.read(prepare.buffer(), prepare.valueOffset());
        long oldest = ByteWriter.getLong(prepare.buffer(), prepare.valueOffset() + TransactionCommands.OLDEST_AT);
        if (oldest > 1) {
            TransactionCommands.forget(out, new TransactionId(id.node(), id.incarnation(), oldest - 1), true);
        } else {
            TransactionCommands.forget(out, id, false); // no transaction has finished, so this FORGET finds no record
        }
    }

    private void charge(int partition, Consumer<TransactionTally> addTo) {
        charges.add(new Charge(partition, replicas.group(partition).raft.lastIndex() + 1, addTo));
        addTo.accept(tally);
    }

    // ---- measuring

    void measureSoon() {
        if (!isMeasuring) {
            isMeasuring = true;
            env.raftLoop().schedule(MEASURE_NANOS, () -> env.storeLoop().execute(this::measure));
        }
    }

    /** Called on the store loop. */
    static TransactionTally tallyOf(StoreHost stores) {
        TransactionTally sum = new TransactionTally();
        stores.stores().forEach(store -> store.memory().ofProxies().addTransactionsTo(sum, store.partition()));
        return sum;
    }

    /** Runs on the store loop. */
    private void measure() {
        TransactionTally measured = tallyOf(stores);
        Map<Integer, Long> appliedIndexes = new HashMap<>();
        for (PartitionStore store : stores.stores()) {
            appliedIndexes.put(store.partition(), store.appliedIndex());
        }
        env.raftLoop().execute(() -> onMeasured(measured, appliedIndexes));
    }

    private void onMeasured(TransactionTally measured, Map<Integer, Long> appliedIndexes) {
        charges.removeIf(charge -> isSettled(charge, appliedIndexes.getOrDefault(charge.partition, 0L)));
        charges.forEach(charge -> charge.addTo.accept(measured));
        tally = measured;
        isMeasuring = false;
        if (!charges.isEmpty() || tally.bytes() > limitBytes) {
            measureSoon();
        }
    }

    /** The log may be shorter than the charge expects, because Raft may have refused or removed the entry. */
    private boolean isSettled(Charge charge, long appliedIndex) {
        PartitionGroup group = replicas.group(charge.partition);
        return group == null || appliedIndex >= Math.min(charge.index, group.raft.lastIndex());
    }
}
