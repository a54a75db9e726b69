package io.ringleader.store;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.isAudited;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.store.command.ResultReader;
import io.ringleader.store.execute.ResultWriter;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.Items;
import io.ringleader.store.transaction.Transactions;
import java.util.Arrays;

/**
 * Checks the state of a partition after each entry. In tests and in the simulator, it also recounts the whole state from
 * time to time. This class is not thread-safe.
 */
final class StoreAudit {
    /** Between two recounts are this many entries, and one more for each item. So the work for an entry is constant. */
    private static final int ENTRIES_BETWEEN = 32;

    private final Items items;
    private final Transactions transactions;
    private long timeMillis;
    private long lastCas;
    private long entries;

    StoreAudit(Items items, Transactions transactions) {
        this.items = items;
        this.transactions = transactions;
    }

    void afterEntry(long stampMillis) {
        long leastMillis = items.isClosed() ? timeMillis : Math.max(timeMillis, stampMillis);
        expect(items.timeMillis() >= leastMillis, "the time follows the stamps, and never falls");
        expect(items.flushAtMillis() == 0 || items.flushAtMillis() > items.timeMillis(), "no due flush is left");
        // A restored backup may have raised the cas ids so far that they overflow.
        expect(items.lastCas() >= lastCas || items.lastCas() < 0, "the last cas id never falls");
        timeMillis = items.timeMillis();
        lastCas = items.lastCas();
        if (isAudited() && ++entries > ENTRIES_BETWEEN + items.count()) {
            entries = 0;
            recount();
        }
    }

    static void checkResults(int commandCount, int answered, byte[] remembered) {
        expect(answered <= commandCount, "no command is answered twice");
        audit(() -> ResultReader.count(remembered) == answered, "each answered command has one result");
        audit(() -> hasNoHints(remembered), "all replicas remember the same results");
    }

    private static boolean hasNoHints(byte[] results) {
        byte[] plain = results.clone();
        ResultWriter.forgetHints(plain, 0, plain.length);
        return Arrays.equals(plain, results);
    }

    private void recount() {
        transactions.recount();
        for (Item item : items.recount()) {
            boolean isPending = item.isExpiryPending() && !items.isFlushed(item.address());
            require(
                    !isPending || transactions.blocksWrite(item.hash()),
                    "an expiry is pending only until its run ends");
        }
    }
}
