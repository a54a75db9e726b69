package io.ringleader.store;

import io.ringleader.budget.Regions;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.transaction.TransactionRecord;
import io.ringleader.store.transaction.TransactionTally;
import io.ringleader.store.transaction.Transactions;
import java.util.List;

/** Tells what a partition remembers for proxies: results, records of transactions, and holds. */
public final class ProxyState {
    /** Results up to this size stay until the next batch of their channel, because freeing them is not worth an entry. */
    static final int KEPT_RESULT_BYTES = 64;

    /** Results up to this size count as small. They have room for a value of 4 KiB, with its key. */
    private static final int SMALL_RESULT_BYTES = 5 << 10;

    /** About how much heap the last batch of a channel takes without its results. */
    static final int ENTRY_BYTES = 128;

    /**
     * The lowest number that a channel can use next. An empty batch with this number frees the remembered results. If the
     * proxy uses the same number later, it gets no results, and sends its commands again with a higher number.
     */
    public record NextBatch(int channelId, long incarnation, long sequence) {
        public byte[] encode() {
            ByteWriter batch = new ByteWriter();
            CommandBatch.begin(batch);
            CommandBatch.identify(batch.array(), channelId, incarnation, sequence, 0);
            return batch.toByteArray();
        }
    }

    private final DuplicateTable duplicates;
    private final Transactions transactions;

    ProxyState(DuplicateTable duplicates, Transactions transactions) {
        this.duplicates = duplicates;
        this.transactions = transactions;
    }

    static long freeableBytes(LastBatch batch) {
        boolean isOfProxy = ChannelIds.mayBeProxy(ChannelIds.nodeOf(batch.channelId()));
        return isOfProxy && batch.results().length > KEPT_RESULT_BYTES ? Regions.of(batch.results().length) : 0;
    }

    static long smallBytes(LastBatch batch) {
        return batch.results().length <= SMALL_RESULT_BYTES ? freeableBytes(batch) : 0;
    }

    /** Returns the part of {@link #resultBytes} that batches with small results take. */
    public long smallResultBytes() {
        return duplicates.smallBytes();
    }

    /** Returns how much heap the remembered results take that can become free. */
    public long resultBytes() {
        return duplicates.freeableBytes();
    }

    /** Visits all records of the partition. A hold does not name its sender, so the few holds of nodes count, too. */
    public void addTransactionsTo(TransactionTally tally, int partition) {
        for (TransactionRecord record : transactions.records()) {
            if (ChannelIds.mayBeProxy(record.id.node())) {
                tally.add(partition, record);
            }
        }
        tally.addHolds(partition, transactions.bans().size());
    }

    /** Returns a batch for each channel whose results can become free. */
    public List<NextBatch> freeingBatches() {
        return duplicates.all().stream()
                .filter(last -> freeableBytes(last) > 0)
                .map(duplicates::next)
                .toList();
    }

    public List<Integer> holdersExpiredAt(long timeMillis) {
        return transactions.bans().holdersExpiredAt(timeMillis);
    }

    /**
     * Returns the first transaction of the next incarnation for each proxy with an old refused transaction. A FORGET of that id
     * removes the refusals, which is safe only if the partition {@link #hasSeen has seen} that incarnation.
     */
    public List<TransactionId> afterRefusals(long beforeMillis) {
        return transactions
                .refusedBefore(beforeMillis)
                .filter(id -> ChannelIds.mayBeProxy(id.node()))
                .map(id -> new TransactionId(id.node(), id.incarnation() + 1, 1))
                .distinct()
                .toList();
    }

    /** Returns the last transaction of each node or proxy that came before this time, and has left the queue without locks. */
    public List<TransactionId> lastFormerWaitersBefore(long timeMillis) {
        return transactions.lastFormerWaitersBefore(timeMillis);
    }

    /** Returns whether the entries of transactions of all earlier incarnations are stale. */
    public boolean hasSeen(TransactionId id) {
        return duplicates.incarnationOf(ChannelIds.of(id.node(), true, 0)) >= id.incarnation();
    }
}
