package io.ringleader.cli.backup;

import io.ringleader.backup.BackupWriter;
import io.ringleader.backup.StoppedNode;
import io.ringleader.backup.TrashedReplica;
import io.ringleader.loop.SystemClock;
import io.ringleader.store.PartitionStore;
import java.io.IOException;

/**
 * The state of a partition that goes into a backup of stopped nodes.
 *
 * @param node the node whose log has the state; null if the state is in a trash
 * @param nowMillis the time of the partition at the end of its newest log; 0 if this is the time of the state
 * @param isSure false if these directories may lack later writes, or a later {@code flush_all}
 */
record Moment(Loader loader, StoppedNode node, long nowMillis, boolean isSure) {
    interface Loader {
        PartitionStore load() throws IOException;
    }

    /** Returns the last state of a removed or replaced replica. */
    static Moment of(TrashedReplica replica) {
        return new Moment(replica::load, null, 0, false);
    }

    /**
     * Writes the loaded state. Each time to live is shortened by the time between the moment and the end of the log, and by
     * the time since the stop of the node, if that is known.
     */
    void write(PartitionStore store, BackupWriter backup) throws IOException {
        backup.beginPartition(store.partition(), store.appliedIndex(), store.lastCas());
        long latestMillis = Math.max(nowMillis, node == null ? 0 : node.notedMillis(store, SystemClock.INSTANCE));
        long thenMillis = System.currentTimeMillis() - Math.max(0, latestMillis - store.stateTimeMillis());
        if (node == null) {
            StoppedNode.readItems(store, backup::items, store.stateTimeMillis() - thenMillis);
        } else {
            node.readItems(store, thenMillis, backup::items);
        }
        backup.endPartition();
    }
}
