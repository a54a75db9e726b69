package io.ringleader.store;

import io.ringleader.store.command.BatchReader;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.execute.ResultWriter;
import io.ringleader.store.item.Items;
import io.ringleader.store.item.Prefetch;
import io.ringleader.store.transaction.Transactions;

/** Executes the batches with entries of transactions, such as PREPARE and COMMIT. Such a batch never stops early. */
final class TransactionBatches {
    private final Items items;
    private final Transactions transactions;
    private final Prefetch prefetch;

    TransactionBatches(Items items, Transactions transactions, Prefetch prefetch) {
        this.items = items;
        this.transactions = transactions;
        this.prefetch = prefetch;
    }

    AppliedEntry execute(BatchReader batch, ByteWriter results) {
        prefetch(batch.commands());
        long lackingBytes = 0;
        CommandReader command = batch.commands();
        while (command.next()) {
            if (items.isClosed() && beginsChange(command.op())) {
                ResultWriter.code(results, Result.CLOSED);
                continue;
            }
            transactions.execute(command, results);
            long awaitedBytes = items.takeAwaitedBytes();
            lackingBytes += awaitedBytes;
            if (awaitedBytes > 0 && command.op() == Op.RUN) {
                lackingBytes += command.valueLength(); // the run is undone, so its earlier commands need room again
            }
            transactions.serveQueue(); // before the next PREPARE of this batch can take a key that has become free
        }
        return AppliedEntry.lacking(batch.commandCount(), lackingBytes);
    }

    private static boolean beginsChange(byte op) {
        return op == Op.PREPARE || op == Op.RUN || op == Op.RAISE_CAS;
    }

    private void prefetch(CommandReader command) {
        while (command.next()) {
            transactions.prefetch(command, prefetch);
        }
        prefetch.run();
    }
}
