package io.ringleader.lab.sim.disaster;

import io.ringleader.store.CaptureItems;
import io.ringleader.store.LastVotes;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemRecord;
import io.ringleader.store.transaction.Unsettled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The values of the items that never expire, by key.
 *
 * @param undecided without the transactions that are still prepared
 * @param decided with each prepared transaction for which all participants have voted
 * @param committed with all prepared transactions
 */
record Contents(Map<String, String> undecided, Map<String, String> decided, Map<String, String> committed) {
    /** @param load returns new stores at each call */
    static Contents of(Supplier<List<PartitionStore>> load) {
        List<PartitionStore> stores = load.get();
        Map<String, String> undecided = itemsOf(stores);
        if (stores.stream().allMatch(store -> store.lockedKeys() == 0)) {
            return new Contents(undecided, undecided, undecided);
        }
        stores.forEach(store -> end(store, Op.COMMIT, _ -> true));
        return new Contents(undecided, decided(withoutTorn(load.get())), itemsOf(stores));
    }

    /**
     * Aborts the prepared transactions of which a participant has lost its vote. Even if another participant has committed
     * such a transaction, a leader aborts it if that participant does not answer within the command timeout.
     */
    private static List<PartitionStore> withoutTorn(List<PartitionStore> stores) {
        Map<TransactionId, Long> records = stores.stream()
                .flatMap(store -> store.unsettled().stream())
                .collect(Collectors.groupingBy(Unsettled::id, Collectors.counting()));
        stores.forEach(store -> end(store, Op.ABORT, each -> records.get(each.id()) < each.participants().length));
        return stores;
    }

    /** Ends the prepared transactions as {@code backup --data} does, and returns the items. */
    static Map<String, String> decided(List<PartitionStore> stores) {
        LastVotes votes = new LastVotes();
        stores.forEach(votes::add);
        stores.forEach(votes::decide);
        return itemsOf(stores);
    }

    private static void end(PartitionStore store, byte op, Predicate<Unsettled> which) {
        List<Unsettled> prepared = store.unsettled().stream()
                .filter(Unsettled::holdsKeys)
                .filter(which)
                .toList();
        ByteWriter ends = new ByteWriter();
        CommandBatch.begin(ends);
        prepared.forEach(each -> TransactionCommands.about(ends, op, each.id()));
        byte[] batch = ends.toByteArray();
        CommandBatch.identify(batch, CommandBatch.TRANSACTION_CHANNELS + CommandBatch.MAX_NODE, 1, 1, prepared.size());
        byte[] entry = CommandBatch.stamp(
                batch, 0, batch.length, store.stateTimeMillis(), Long.MAX_VALUE, CommandBatch.MAX_ITEM_MAX_BYTES);
        store.apply(store.appliedIndex() + 1, entry, new ByteWriter());
    }

    private static Map<String, String> itemsOf(List<PartitionStore> stores) {
        Map<String, String> all = new TreeMap<>();
        for (PartitionStore store : stores) {
            SnapshotCapture capture = store.beginCapture();
            CaptureItems items = new CaptureItems(capture, 0);
            for (Item item = items.next(); item != null; item = items.next()) {
                ByteWriter record = new ByteWriter();
                ItemRecord.write(item, 0, record);
                add(ItemRecord.read(ByteBuffer.wrap(record.toByteArray())), all);
            }
            capture.release();
        }
        return all;
    }

    static void add(ItemRecord item, Map<String, String> items) {
        if (item.expiresAtMillis() == ItemRecord.NEVER) {
            items.put(
                    new String(item.key(), StandardCharsets.ISO_8859_1),
                    new String(item.value(), StandardCharsets.ISO_8859_1));
        }
    }
}
