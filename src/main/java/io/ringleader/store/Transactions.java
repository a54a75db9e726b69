package io.ringleader.store;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;
import static io.ringleader.store.LockBans.ALL_KEYS;

import io.ringleader.mark.Marks;
import io.ringleader.store.StoreCounters.Counter;
import io.ringleader.store.TransactionRecord.State;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The transactions in which one partition takes part, as a participant of two-phase commit.
 *
 * <p>A transaction is committed as soon as all its participants have voted YES. The coordinator does not write this
 * decision to a log, because the decision follows from the votes. Each participant keeps its keys locked until a node
 * sends it the outcome. If the coordinator fails, any other node can find the outcome: it asks all participants for
 * their votes (SETTLE). The table shows what a partition answers to an entry, depending on its record of the
 * transaction:
 *
 * <pre>
 *             no record             PREPARED                  COMMITTED   REFUSED
 * PREPARE     compares and locks    -                         -           BUSY
 * RUN         executes and locks    -                         -           BUSY
 * WITHDRAW    NOTHING               GONE; PINNED if pinned    COMMITTED   NOTHING
 * SETTLE      NOTHING, now REFUSED  YES, now pinned           COMMITTED   NOTHING
 * COMMIT      NOTHING               writes, COMMITTED         COMMITTED   NOTHING
 * ABORT       NOTHING               GONE                      COMMITTED   NOTHING
 * </pre>
 *
 * <p>A dash stands for a case that does not occur, because each attempt of a transaction has a new id. A record is
 * <em>pinned</em> if a SETTLE was answered with YES. The node that sent the SETTLE may then have committed the
 * transaction, so the coordinator can no longer withdraw it. The records are part of the replicated state. This class
 * is not thread-safe.
 */
final class Transactions {
    private static final byte[] EMPTY = {};
    private static final int NO_PART = -1;

    private final Items items;
    private final StoreCounters counters;
    private final LastChanges lastChanges;
    private final TransactionRecords records = new TransactionRecords();
    private final KeyLocks locks = new KeyLocks();
    private final LockBans bans = new LockBans();
    private final RunExecutor runs;
    private final PartReader parts = new PartReader();
    private final ItemDraft draft = new ItemDraft();
    private final PreparedLimit prepared;
    private long partitionMaxBytes;
    private int itemMaxBytes;
    /** Index of the part whose condition did not hold in the last PREPARE; {@link #NO_PART} if there was none. */
    private int refusedPart;
    /** By how many bytes the items may grow if the last successful PREPARE commits. */
    private long growthBytes;

    Transactions(Items items, StoreCounters counters, LastChanges lastChanges) {
        this.items = items;
        this.counters = counters;
        this.lastChanges = lastChanges;
        runs = new RunExecutor(items);
        prepared = new PreparedLimit(items);
    }

    /** See {@link PartitionStore#release}. */
    void release() {
        parts.release();
        draft.release();
        runs.release();
    }

    // ---- entries

    /** Called before the first entry of a batch, with the limits that the leader has stamped on the batch. */
    void begin(long newPartitionMaxBytes, int newItemMaxBytes, byte rules) {
        partitionMaxBytes = newPartitionMaxBytes;
        itemMaxBytes = newItemMaxBytes;
        prepared.begin(rules);
    }

    /** Executes the entry at which the reader {@code c} is placed, and appends the result. */
    void execute(CommandReader c, ByteWriter results) {
        refusedPart = NO_PART;
        if (c.op() == Op.HOLD) {
            ResultWriter.vote(results, hold((int) c.delta(), (int) c.exptime()), refusedPart);
            return;
        }
        if (c.op() == Op.RAISE_CAS) {
            items.raiseCas(c.cas());
            ResultWriter.vote(results, Vote.YES, refusedPart);
            return;
        }
        byte[] buffer = c.buffer();
        int at = c.valueOffset();
        TransactionId id = TransactionId.read(buffer, at);
        if (c.op() == Op.RUN) {
            run(id, buffer, at, at + c.valueLength(), results);
            return;
        }
        byte vote = switch (c.op()) {
            case Op.PREPARE -> prepare(id, buffer, at, at + c.valueLength());
            case Op.COMMIT -> commit(id);
            case Op.ABORT -> abort(id, true);
            case Op.WITHDRAW -> abort(id, false);
            case Op.SETTLE -> settle(id);
            case Op.FORGET -> forget(id, buffer[at + TransactionId.BYTES] != 0);
            default -> throw new IllegalStateException(Op.name(c.op()) + " is no entry of a transaction.");
        };
        ResultWriter.vote(results, vote, refusedPart);
    }

    /**
     * Adds the keys that will be read or changed by the entry at which the reader {@code c} is placed. A COMMIT needs
     * no prefetch, because the partition has read the same items a moment ago.
     */
    void prefetch(CommandReader c, Prefetch prefetch) {
        byte[] buffer = c.buffer();
        int at = c.valueOffset();
        int end = at + c.valueLength();
        if (c.op() == Op.RUN) {
            runs.prefetch(buffer, TransactionCommands.partsAt(buffer, at), end, prefetch);
        } else if (c.op() == Op.PREPARE) {
            int from = TransactionCommands.partsAt(buffer, at);
            parts.reset(buffer, from, end - from);
            while (parts.next()) {
                prefetch.add(parts.hash());
            }
        }
    }

    private byte prepare(TransactionId id, byte[] buffer, int at, int end) {
        TransactionRecord known = begin(id, buffer, at);
        if (known != null) {
            counters.countIf(known.state == State.REFUSED, Counter.TRANSACTIONS_LATE);
            return known.state == State.REFUSED ? Vote.BUSY : Vote.YES;
        }
        int partsAt = TransactionCommands.partsAt(buffer, at);
        int[] participants = TransactionCommands.participants(buffer, at);
        byte vote = vote(buffer, partsAt, end);
        if (vote != Vote.YES) {
            counters.countIf(vote == Vote.BUSY, Counter.TRANSACTIONS_BUSY);
            counters.countIf(vote != Vote.BUSY && vote != Vote.DONE, Counter.TRANSACTIONS_REFUSED);
            return vote;
        }
        if (participants.length == 1) {
            write(id, buffer, partsAt, end);
            counters.count(Counter.TRANSACTIONS_COMMITTED);
            return vote;
        }
        add(prepared(id, buffer, at, Arrays.copyOfRange(buffer, partsAt, end), growthBytes));
        return vote;
    }

    /**
     * Called at the beginning of a PREPARE or RUN. Forgets finished transactions and expired bans. Returns the record
     * of the transaction; null if there is none yet.
     */
    private TransactionRecord begin(TransactionId id, byte[] buffer, int at) {
        records.forgetFinished(id, ByteWriter.getLong(buffer, at + TransactionCommands.OLDEST_AT));
        bans.removeExpired(items.timeMillis());
        return records.get(id);
    }

    private TransactionRecord prepared(
            TransactionId id, byte[] buffer, int at, byte[] preparedParts, long reservedBytes) {
        audit(() -> records.get(id) == null, "a transaction is prepared only once, and never after a refusal");
        audit(() -> isEach(preparedParts, 0, preparedParts.length, this::isFree), "no two locks conflict");
        TransactionRecord record = new TransactionRecord(id, State.PREPARED, items.timeMillis());
        record.waitUntilMillis = items.timeMillis() + ByteWriter.getInt(buffer, at + TransactionCommands.LOCK_WAIT_AT);
        record.participants = TransactionCommands.participants(buffer, at);
        record.parts = preparedParts;
        record.reservedBytes = reservedBytes;
        return record;
    }

    /**
     * Executes the commands of a run and appends their results. If a command cannot be part of the run now, nothing
     * changes. Then the result is the vote BUSY with the index of this command.
     */
    private void run(TransactionId id, byte[] buffer, int at, int end, ByteWriter results) {
        TransactionRecord known = begin(id, buffer, at);
        if (known != null) {
            counters.countIf(known.state == State.REFUSED, Counter.TRANSACTIONS_LATE);
            ResultWriter.vote(results, known.state == State.REFUSED ? Vote.BUSY : Vote.YES, NO_PART);
            return;
        }
        int start = results.length();
        int resultsAt = ResultWriter.beginRun(results);
        int from = TransactionCommands.partsAt(buffer, at);
        boolean isAlone = TransactionCommands.participants(buffer, at).length == 1;
        int obstacle = !prepared.admitsRun()
                ? 0
                : runs.execute(
                        buffer,
                        from,
                        end,
                        partitionMaxBytes,
                        itemMaxBytes,
                        prepared.ofNextRun(isAlone),
                        isAlone,
                        this::isInTheWay,
                        results);
        if (obstacle != RunExecutor.NONE) {
            Marks.reached("a partition cannot take all commands of a run");
            counters.count(Counter.RUNS_CUT);
            results.truncate(start);
            ResultWriter.vote(results, Vote.BUSY, obstacle);
            return;
        }
        ResultWriter.endRun(results, resultsAt);
        TransactionRecord record = prepared(id, buffer, at, runs.takeParts(counters), runs.growthBytes());
        record.isRun = true;
        if (isAlone) {
            runs.commit(record.parts, 0, counters);
            counters.count(Counter.RUNS);
        } else {
            add(record);
        }
    }

    private boolean isInTheWay(long hash, boolean write, boolean visible) {
        return (write ? locks.keeps(hash) : locks.hides(hash, visible)) || bans.covers(hash);
    }

    private byte commit(TransactionId id) {
        TransactionRecord record = records.get(id);
        if (record == null || record.state == State.REFUSED) {
            return Vote.NOTHING;
        }
        if (record.state == State.PREPARED) {
            counters.countIf(record.pinned, Counter.TRANSACTIONS_COMMITTED_BY_OTHERS);
            release(record);
            if (record.isRun) {
                runs.commit(record.parts, items.timeMillis() - record.timeMillis, counters);
                counters.count(Counter.RUNS);
            } else {
                write(id, record.parts, 0, record.parts.length);
                counters.count(Counter.TRANSACTIONS_COMMITTED);
            }
            record.finish(State.COMMITTED);
        }
        return Vote.COMMITTED;
    }

    void end(TransactionId id, boolean committed) {
        if (committed) {
            commit(id);
        } else {
            abort(id, true);
        }
    }

    /**
     * Aborts the transaction if it is prepared here.
     *
     * @param decided true if it is certain that the transaction is not committed. If false, a pinned record must stay:
     *     another node has been told YES and may have committed the transaction
     */
    private byte abort(TransactionId id, boolean decided) {
        TransactionRecord record = records.get(id);
        if (record == null || record.state == State.REFUSED) {
            return Vote.NOTHING;
        }
        if (record.state == State.COMMITTED) {
            return Vote.COMMITTED;
        }
        if (record.pinned && !decided) {
            counters.count(Counter.TRANSACTIONS_PINNED);
            return Vote.PINNED;
        }
        release(record);
        if (record.isRun) {
            runs.rollBack(record.parts, record.parts.length);
        }
        records.remove(id);
        counters.count(Counter.TRANSACTIONS_ABORTED);
        counters.countIf(record.pinned, Counter.TRANSACTIONS_ABORTED_BY_OTHERS);
        return Vote.GONE;
    }

    private byte settle(TransactionId id) {
        TransactionRecord record = records.get(id);
        if (record == null) {
            records.put(new TransactionRecord(id, State.REFUSED, items.timeMillis()));
            return Vote.NOTHING;
        }
        if (record.state != State.PREPARED) {
            return record.state == State.COMMITTED ? Vote.COMMITTED : Vote.NOTHING;
        }
        record.pinned = true;
        return Vote.YES;
    }

    private byte forget(TransactionId id, boolean allLower) {
        TransactionRecord record = records.get(id);
        if (allLower) {
            records.forgetFinished(id, id.number() + 1);
        } else if (record != null && record.state == State.COMMITTED) {
            records.remove(id);
        }
        return Vote.NOTHING;
    }

    /**
     * Begins a hold: until it ends, the partition refuses new transactions, as if a plain command waited for all keys.
     * The vote is YES if no transaction is prepared here now, and BUSY if some transactions are still prepared.
     *
     * @param millis how long the hold lasts at most. 0 ends the hold now: the vote is YES if the partition has refused
     *     all new transactions since the hold began, otherwise NOTHING
     */
    private byte hold(int holder, int millis) {
        if (millis == 0) {
            return bans.endHold(holder) ? Vote.YES : Vote.NOTHING;
        }
        bans.hold(holder, items.timeMillis() + millis);
        return hasLocks() ? Vote.BUSY : Vote.YES;
    }

    /**
     * Returns whether a snapshot of the transactions contains a {@link #hold} of this holder, and no prepared
     * transaction. If not, a backup must not use the snapshot. Suppose a transaction was prepared here when the hold
     * began. It may have been committed since then, although this replica does not know it yet. Then the backup would
     * contain the changes of the transaction in other partitions, but not in this partition.
     *
     * @param snapshot the bytes that {@link #snapshot} has written
     */
    static boolean isHeldBy(int holder, byte[] snapshot) {
        if (snapshot.length == 0) {
            return false;
        }
        FieldReader in = new FieldReader(snapshot);
        for (int left = in.readCount(TransactionId.BYTES); left > 0; left--) {
            if (TransactionRecord.read(in).state == State.PREPARED) {
                return false;
            }
        }
        LockBans saved = new LockBans();
        saved.readFrom(in);
        return saved.isHeldBy(holder);
    }

    /**
     * Returns the old versions of the items that prepared runs have changed, see {@link RunExecutor#readSaved}.
     *
     * @param snapshot the bytes that {@link #snapshot} has written
     */
    static Map<ByteBuffer, Item> savedByRuns(byte[] snapshot) {
        Map<ByteBuffer, Item> saved = new HashMap<>();
        FieldReader in = new FieldReader(snapshot);
        for (int left = snapshot.length == 0 ? 0 : in.readCount(TransactionId.BYTES); left > 0; left--) {
            TransactionRecord record = TransactionRecord.read(in);
            if (record.isRun) {
                RunExecutor.readSaved(record.parts, saved);
            }
        }
        return saved;
    }

    // ---- conditions

    private byte vote(byte[] buffer, int from, int end) {
        byte vote = voteOnName(buffer, from, end);
        if (vote != Vote.YES) {
            return vote;
        }
        // Check all parts, even if the vote is BUSY already. If a condition of a later part does not hold, the vote
        // becomes NO, and the coordinator need not try again.
        vote = prepared.admits(end - from) ? Vote.YES : Vote.BUSY;
        boolean tooLarge = false;
        parts.reset(buffer, from, end - from);
        for (int part = 0; parts.next(); part++) {
            Item item = parts.has(Part.CONDITIONS) || !parts.changes() ? visible(parts) : null;
            if (isTaken(item)) {
                vote = Vote.BUSY;
            } else if (!holds(parts, item)) {
                refusedPart = part;
                return Vote.NO;
            }
            tooLarge |= parts.valueLength() > itemMaxBytes;
        }
        if (vote != Vote.YES) {
            return vote;
        }
        if (tooLarge) {
            counters.count(Counter.TOO_LARGE);
            return Vote.TOO_LARGE;
        }
        growthBytes = growth(buffer, from, end);
        if (!items.makeRoomFor(growthBytes, partitionMaxBytes)) {
            counters.countIf(!items.awaitsRoom(), Counter.OUT_OF_MEMORY);
            return items.awaitsRoom() ? Vote.BUSY : Vote.OUT_OF_MEMORY;
        }
        return Vote.YES;
    }

    /**
     * Checks whether the name of the transaction is used already, see {@link Part#ONCE}. This check comes before all
     * other conditions: if the transaction was committed before, its own changes may have made these conditions false.
     */
    private byte voteOnName(byte[] buffer, int from, int end) {
        parts.reset(buffer, from, end - from);
        for (int part = 0; parts.next(); part++) {
            if (parts.has(Part.ONCE)) {
                Item item = visible(parts);
                if (isTaken(item)) {
                    return Vote.BUSY;
                }
                if (item != null) {
                    refusedPart = part;
                    return item.isDone() ? Vote.DONE : Vote.NO;
                }
            }
        }
        return Vote.YES;
    }

    private boolean isTaken(Item item) {
        long hash = parts.hash();
        boolean locked = parts.changes() ? locks.keeps(hash) : locks.hides(hash, item != null);
        return locked || bans.covers(hash);
    }

    private static boolean holds(PartReader parts, Item item) {
        if (item == null) {
            return !parts.has(Part.NEEDS_ITEM);
        }
        return !parts.has(Part.ABSENT)
                && (!parts.has(Part.CAS) || parts.cas == item.cas())
                && (!parts.has(Part.SAME) || parts.digest == item.digest());
    }

    private Item visible(PartReader part) {
        return items.visible(part.buffer(), part.keyOffset, part.keyLength);
    }

    /**
     * Returns by how many bytes the items may grow at most when the transaction commits. If there is room for all new
     * items, this is their total size. Otherwise this method subtracts the sizes of the old items that the new items
     * replace.
     */
    private long growth(byte[] buffer, int from, int end) {
        long mostBytes = 0;
        parts.reset(buffer, from, end - from);
        while (parts.next()) {
            mostBytes += parts.has(Part.STORE) ? Item.sizeBytes(parts.keyLength, parts.valueLength()) : 0;
        }
        if (items.isRoomFor(mostBytes, partitionMaxBytes)) {
            return mostBytes;
        }
        long growth = 0;
        parts.reset(buffer, from, end - from);
        while (parts.next()) {
            if (parts.has(Part.STORE)) {
                Item old = visible(parts);
                growth += Math.max(
                        0, Item.sizeBytes(parts.keyLength, parts.valueLength()) - (old == null ? 0 : old.sizeBytes()));
            }
        }
        return growth;
    }

    /** Carries out the changes of a transaction. */
    private void write(TransactionId id, byte[] buffer, int from, int end) {
        audit(() -> isEach(buffer, from, end, this::isFree), "a transaction changes no key that is locked");
        audit(() -> isEach(buffer, from, end, this::holdsUnlessGone), "conditions hold from the vote to the commit");
        parts.reset(buffer, from, end - from);
        while (parts.next()) {
            if (parts.changes()) {
                lastChanges.changed(parts.hash(), id);
            }
            if (parts.has(Part.STORE)) {
                store(parts);
            } else if (parts.has(Part.REMOVE)) {
                items.removeKey(buffer, parts.keyOffset, parts.keyLength);
            }
            items.compact();
        }
    }

    private void store(PartReader part) {
        long expiresAtMillis = part.has(Part.EXACT) ? part.exptime : items.expiryOf(part.exptime);
        long cas = part.newCas == 0 ? items.nextCas() : part.newCas;
        counters.count(Counter.ITEMS_STORED);
        if (items.isPast(expiresAtMillis)) {
            items.removeKey(part.buffer(), part.keyOffset, part.keyLength);
            return;
        }
        draft.begin(part.buffer(), part.keyOffset, part.keyLength, items.timeMillis())
                .value(part.buffer(), part.valueOffset(), part.valueLength())
                .clientFlags(part.clientFlags)
                .cas(cas)
                .expiresAtMillis(expiresAtMillis)
                .attributes(part.attributes);
        boolean isNewValue = part.newCas == 0 && !part.has(Part.ONCE);
        items.put(isNewValue ? items.asPlainValue(draft) : draft);
    }

    /**
     * Called when a planned flush has removed its items. The flush also removes the items that prepared transactions
     * are about to store: when such a transaction commits, it deletes the key instead. For a run, the flush removes the
     * saved old versions, so that an abort does not restore them. The key stays locked until the transaction ends. So
     * until then, no client sees that the old item is gone.
     *
     * @param cached the prefixes if the flush has removed only cached items; otherwise null
     */
    void flush(CachePrefixes cached, byte rules) {
        for (TransactionRecord record : records.all()) {
            if (record.state == State.PREPARED) {
                prepared.add(-record.parts.length);
                if (cached == null) {
                    items.reserve(-record.reservedBytes);
                    record.reservedBytes = 0;
                } else if (rules >= 3) {
                    removeFlushed(record.parts);
                }
                record.parts = withoutItems(record.parts, cached);
                prepared.add(record.parts.length);
            }
        }
    }

    /**
     * Removes the items of these keys that a {@link CacheFlush} hides. A run cannot find hidden items, so their expiry would
     * stay pending. But a replica that loads a snapshot would let them expire.
     */
    private void removeFlushed(byte[] prepared) {
        parts.reset(prepared, 0, prepared.length);
        while (parts.next()) {
            items.removeIfFlushed(prepared, parts.keyOffset, parts.keyLength);
        }
    }

    private byte[] withoutItems(byte[] prepared, CachePrefixes cached) {
        ByteWriter out = new ByteWriter();
        parts.reset(prepared, 0, prepared.length);
        for (int from = 0; parts.next(); from = parts.position()) {
            if (parts.has(Part.STORE) && (cached == null || isCached(parts, cached))) {
                new Part()
                        .begin(prepared, parts.keyOffset, parts.keyLength)
                        .remove()
                        .writeTo(out);
            } else {
                out.putBytes(prepared, from, parts.position() - from);
            }
        }
        return out.toByteArray();
    }

    private static boolean isCached(PartReader part, CachePrefixes cached) {
        boolean isCopyOfName = part.newCas != 0
                && (part.attributes & ItemAttributes.NO_NAME) == 0
                && Part.isDone(part.buffer(), part.valueOffset(), part.valueLength());
        return cached.matches(part.buffer(), part.keyOffset, part.keyLength) && !part.has(Part.ONCE) && !isCopyOfName;
    }

    // ---- locks

    private void add(TransactionRecord record) {
        records.put(record);
        if (record.state == State.PREPARED) {
            parts.reset(record.parts, 0, record.parts.length);
            while (parts.next()) {
                locks.lock(parts, record.waitUntilMillis);
            }
            prepared.add(record.parts.length);
            items.reserve(record.reservedBytes);
        }
    }

    private void release(TransactionRecord record) {
        expect(record.state == State.PREPARED, "only a prepared transaction has locks");
        parts.reset(record.parts, 0, record.parts.length);
        while (parts.next()) {
            locks.unlock(parts, record.waitUntilMillis);
        }
        prepared.add(-record.parts.length);
        items.reserve(-record.reservedBytes);
        counters.add(Counter.LOCKED_MILLIS, items.timeMillis() - record.timeMillis);
    }

    /** Whether any key is locked. */
    boolean hasLocks() {
        return !locks.isEmpty();
    }

    /**
     * Returns whether a plain command has to wait before it can change the key with this hash. For
     * {@link LockBans#ALL_KEYS}, returns whether any key is locked.
     */
    boolean blocksWrite(long hash) {
        return hash == ALL_KEYS ? hasLocks() : locks.keeps(hash);
    }

    /** Whether a read of this key has to wait. */
    boolean blocksRead(long hash, Item item) {
        return locks.hides(hash, item != null);
    }

    /**
     * Returns the time at which plain commands stop waiting for this key (or for all keys) and are refused. Call this
     * only for a locked key.
     */
    long waitUntilMillis(long hash) {
        return hash == ALL_KEYS ? locks.waitUntilMillis() : locks.waitUntilMillis(hash);
    }

    LockBans bans() {
        return bans;
    }

    // ---- for the resolver of transactions

    boolean isEmpty() {
        return records.isEmpty();
    }

    /** Transactions whose outcome another node may have to find out. */
    List<Unsettled> unsettled() {
        List<Unsettled> unsettled = new ArrayList<>();
        for (TransactionRecord record : records.all()) {
            if (record.state != State.REFUSED) {
                unsettled.add(new Unsettled(record.id, record.state == State.PREPARED, record.participants));
            }
        }
        return unsettled;
    }

    PreparedLimit prepared() {
        return prepared;
    }

    int lockedKeys() {
        return locks.size();
    }

    Collection<TransactionRecord> records() {
        return records.all();
    }

    Stream<TransactionId> refusedBefore(long timeMillis) {
        return records.all().stream()
                .filter(record -> record.state == State.REFUSED && record.timeMillis < timeMillis)
                .map(record -> record.id);
    }

    // ---- assertions

    private static boolean isEach(byte[] buffer, int from, int end, Predicate<PartReader> rule) {
        boolean holds = true;
        PartReader part = new PartReader().reset(buffer, from, end - from);
        while (part.next()) {
            holds &= rule.test(part);
        }
        return holds;
    }

    private boolean isFree(PartReader part) {
        return !locks.hides(part.hash(), true) && !(part.changes() && locks.keeps(part.hash()));
    }

    /** A lock does not keep an item from expiring. */
    private boolean holdsUnlessGone(PartReader part) {
        return visible(part) == null || holds(part, visible(part));
    }

    /** Checks the locks and the memory against the records. See {@link StoreAudit}. */
    void recount() {
        Set<Long> keys = new HashSet<>();
        long partsBytes = 0;
        long reservedBytes = 0;
        for (TransactionRecord record : records.all()) {
            if (record.state == State.PREPARED) {
                partsBytes += record.parts.length;
                reservedBytes += record.reservedBytes;
                PartReader part = new PartReader().reset(record.parts, 0, record.parts.length);
                while (part.next()) {
                    keys.add(part.hash());
                    require(!part.changes() || locks.hides(part.hash(), true), "reads wait for a prepared change");
                }
            }
        }
        require(keys.size() == locks.size() && keys.stream().allMatch(locks::keeps), "the locks equal a recount");
        require(partsBytes == prepared.bytes(), "the memory of prepared transactions equals a recount");
        require(reservedBytes == items.reservedBytes(), "the reserved room equals a recount");
    }

    // ---- snapshots

    /** Returns the bytes for a snapshot; empty if there is nothing to remember. Equal states give equal bytes. */
    byte[] snapshot() {
        if (records.isEmpty() && bans.isEmpty()) {
            return EMPTY;
        }
        ByteWriter out = new ByteWriter();
        Collection<TransactionRecord> all = records.all();
        out.putInt(all.size());
        all.forEach(record -> record.writeTo(out));
        bans.writeTo(out);
        return out.toByteArray();
    }

    /** Loads what {@link #snapshot} has written. */
    void restore(byte[] snapshot) {
        if (snapshot.length == 0) {
            return;
        }
        FieldReader in = new FieldReader(snapshot);
        for (int left = in.readCount(TransactionId.BYTES); left > 0; left--) {
            TransactionRecord record = TransactionRecord.read(in);
            add(record);
            if (record.isRun) {
                runs.deferExpiries(record.parts);
            }
            counters.countIf(record.state == State.PREPARED, Counter.TRANSACTIONS_RESTORED);
        }
        bans.readFrom(in);
        if (!in.isAtEnd()) {
            throw new MalformedBytesException("Bytes follow the transactions of a snapshot.");
        }
        // Suppose a damaged snapshot contains a transaction twice. Then the second record has replaced the first, so
        // snapshot() now returns other bytes.
        if (!Arrays.equals(snapshot(), snapshot)) {
            throw new MalformedBytesException(
                    "The transactions of a snapshot are not written as a node writes them, for example not in order.");
        }
    }
}
