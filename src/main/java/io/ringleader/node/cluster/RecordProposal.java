package io.ringleader.node.cluster;

import io.ringleader.config.ClusterRecord;
import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Result;

/**
 * Writes a {@link ClusterRecord} into the log of partition 0, from which all nodes adopt it. The partition accepts only
 * one record of each revision. So if two nodes change the same record, one of them loses.
 */
public interface RecordProposal extends ResultHandler {
    /** @param isStored false if another record has this revision, or a higher revision */
    void onDecided(boolean isStored);

    @Override
    default void onResult(boolean write, long slot, byte[] results, int offset, int end) {
        onDecided(results[offset] == Result.STORED);
    }

    /** Called on the client loop. */
    default void submit(ClusterRecord record, Router router) {
        byte[] bytes = record.encode();
        router.ask(
                ClusterRecord.PARTITION,
                true,
                out -> CommandWriter.ring(out, record.revision(), bytes),
                bytes.length + Long.SIZE,
                0,
                this,
                0);
    }
}
