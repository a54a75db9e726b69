package io.ringleader.lab.sim.disaster;

import io.ringleader.store.ByteWriter;
import io.ringleader.store.CaptureItems;
import io.ringleader.store.Item;
import io.ringleader.store.ItemRecord;
import io.ringleader.store.LastVotes;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.SnapshotCapture;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The values of the items that never expire, by key.
 *
 * @param undecided without the transactions that are still prepared
 * @param decided with each prepared transaction for which all participants have voted
 */
record Contents(Map<String, String> undecided, Map<String, String> decided) {
    /** Ends the prepared transactions in the stores. */
    static Contents of(List<PartitionStore> stores) {
        Map<String, String> undecided = itemsOf(stores);
        LastVotes votes = new LastVotes();
        stores.forEach(votes::add);
        stores.forEach(votes::decide);
        return new Contents(undecided, itemsOf(stores));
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
