package io.ringleader.node.link;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.loop.Clock;
import io.ringleader.node.Environment;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.transaction.LockedKeys;
import io.ringleader.store.transaction.TransactionTally;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
     * Each partition always has room for this many holds. Otherwise a {@code flush_all} could wait for the room that its own holds
     * take in other partitions.
     */
    private static final int LEAST_HOLDS = 16;

    /**
     * What an admitted entry will add to the stores. It counts until a measurement includes this entry. Otherwise a proxy could
     * send megabytes of keys before the first of their locks is measured.
     *
     * @param index the index of the entry in the log of its partition
     */
    private record Charge(int partition, long index, Consumer<TransactionTally> addTo) {}

    private enum Verdict {
        ADMIT,
        /** The leader replaces the entry, see {@link TransactionLimit#writeRefusal}. */
        REFUSE,
        /** The batch ends before the entry. The proxy sends the remaining entries again. */
        CUT
    }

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
        Admission admission = new Admission(write.partition(), admitsRuns);
        ByteWriter changed = null; // most batches stay as they are, and need no copy
        int count = 0;
        for (; entry.next(); count++, from = entry.position()) {
            Verdict verdict = admission.decide(entry);
            if (verdict == Verdict.CUT) {
                break;
            }
            if (verdict == Verdict.REFUSE && changed == null) {
                changed = new ByteWriter();
                changed.putBytes(bytes, 0, from);
            }
            if (verdict == Verdict.REFUSE) {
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

    /** Decides about the entries of one batch, in their order, and charges the admitted entries. */
    private final class Admission {
        private final int partition;
        private final boolean admitsRuns;
        private final Set<TransactionId> ended = new HashSet<>();

        /** The hashes of the changed keys of the ended transactions. */
        private final Set<Long> unlocked = new HashSet<>();

        Admission(int partition, boolean admitsRuns) {
            this.partition = partition;
            this.admitsRuns = admitsRuns;
        }

        Verdict decide(CommandReader entry) {
            return switch (entry.op()) {
                case Op.PREPARE -> decideOnPrepare(entry);
                case Op.RUN -> admitsRuns ? decideOnPrepare(entry) : Verdict.REFUSE;
                case Op.HOLD -> entry.exptime() > 0 ? decideOnHold() : Verdict.ADMIT;
                case Op.COMMIT, Op.ABORT, Op.WITHDRAW -> admitEnd(idOf(entry));
                default -> Verdict.ADMIT;
            };
        }

        private Verdict admitEnd(TransactionId id) {
            if (ended.add(id)) {
                unlocked.addAll(tally.changedKeys(partition, id));
            }
            return Verdict.ADMIT;
        }

        private Verdict decideOnPrepare(CommandReader entry) {
            int[] participants = TransactionCommands.participants(entry.buffer(), entry.valueOffset());
            boolean mayWait = TransactionCommands.hasStartTime(entry.buffer(), entry.valueOffset());
            if (participants.length == 1) {
                return admitAlone(entry, mayWait);
            }
            measureSoon();
            if (!hasRoom(partition)) {
                return Verdict.REFUSE;
            }
            LockedKeys keys = LockedKeys.of(entry);
            // Suppose each batch of a proxy unlocks a key and locks it again. Then no read would find the key free.
            // A start time shows that all replicas let a waiting read come before the new lock.
            if (!mayWait && !Collections.disjoint(unlocked, keys.changed())) {
                return Verdict.CUT;
            }
            chargePrepare(partition, idOf(entry), participants, keys);
            return Verdict.ADMIT;
        }

        /** A single participant has no locks, and has a record only if it waits. So without room, it only must not wait. */
        private Verdict admitAlone(CommandReader entry, boolean mayWait) {
            if (mayWait) {
                measureSoon();
                if (!hasRoom(partition)) {
                    TransactionCommands.overwriteStartTime(
                            entry.buffer(), entry.valueOffset(), TransactionCommands.NO_START_TIME);
                }
            }
            return Verdict.ADMIT;
        }

        /** A hold without room must wait, because its session would not repeat it. */
        private Verdict decideOnHold() {
            measureSoon();
            if (isOverfull() && tally.holds(partition) >= LEAST_HOLDS) {
                return Verdict.CUT;
            }
            chargeHold(partition);
            return Verdict.ADMIT;
        }
    }

    private static TransactionId idOf(CommandReader entry) {
        return TransactionId.read(entry.buffer(), entry.valueOffset());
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

    /**
     * Writes a FORGET in place of the PREPARE or RUN. Its vote is NOTHING, which tells the coordinator that this partition has
     * not prepared the transaction. Like the PREPARE, the FORGET also removes the records of the coordinator's finished
     * transactions. Otherwise these records could keep the room that the next attempt needs.
     */
    private static void writeRefusal(ByteWriter out, CommandReader prepare) {
        TransactionId id = idOf(prepare);
        long oldest = ByteWriter.getLong(prepare.buffer(), prepare.valueOffset() + TransactionCommands.OLDEST_AT);
        if (oldest > 1) {
            TransactionCommands.forget(out, new TransactionId(id.node(), id.incarnation(), oldest - 1), true);
        } else {
            TransactionCommands.forget(out, id, false); // no transaction has finished, so this FORGET finds no record
        }
    }

    /** A charge lasts until its entry is applied. A lambda of {@link Admission} would keep the sets of the whole batch that long. */
    private void chargePrepare(int partition, TransactionId id, int[] participants, LockedKeys keys) {
        charge(partition, sum -> sum.addPrepared(partition, id, participants, keys));
    }

    private void chargeHold(int partition) {
        charge(partition, sum -> sum.addHolds(partition, 1));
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
