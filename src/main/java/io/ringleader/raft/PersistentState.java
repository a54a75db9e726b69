package io.ringleader.raft;

import java.util.List;

/**
 * The persistent state of Figure 2, as a node finds it on its disk when it starts.
 *
 * @param server the id of this replica
 * @param hardState the last term and vote that were written
 * @param snapshot the snapshot that the state machine was restored from, {@link SnapshotPoint#NONE} if there is none
 * @param configuration the configuration in the snapshot. If there is no snapshot, the configuration from
 *     {@link Created}
 * @param entries the log after the snapshot, without gaps
 */
public record PersistentState(
        long server, HardState hardState, SnapshotPoint snapshot, Configuration configuration, List<Entry> entries) {
    /**
     * Loads a snapshot when a replica restarts.
     *
     * @param <E> what the owner throws if it cannot read the snapshot
     */
    @FunctionalInterface
    public interface SnapshotLoader<E extends Exception> {
        /** Replaces the state machine by the snapshot, and returns the configuration that the snapshot contains. */
        Configuration load(SnapshotPoint snapshot) throws E;
    }

    /**
     * Returns the state that the owner's log describes, for the first start or for a restart.
     *
     * @param records {@link Created}, and then all records of {@link Effects#durables} in the order in which they were
     *     written. The owner may have {@linkplain LogRecords#compact compacted} them
     * @param loader is called with the newest snapshot that the records name, if there is one
     * @throws IllegalArgumentException if a record is missing, or the replica was deleted
     */
    public static <E extends Exception> PersistentState recover(
            List<? extends Durable> records, SnapshotLoader<E> loader) throws E {
        PersistentState found = LogRecords.replay(records);
        if (found.snapshot.index() == 0) {
            return found;
        }
        Configuration voting = loader.load(found.snapshot);
        if (voting == null || voting.voters().isEmpty()) {
            throw new IllegalArgumentException("The snapshot at " + found.snapshot + " names no voters. Save"
                    + " Raft.configurationAt(index).encode() in each snapshot, and return this configuration.");
        }
        return new PersistentState(found.server, found.hardState, found.snapshot, voting, found.entries);
    }

    /** Returns the state of a replica that was just created. */
    public static PersistentState of(Created created) {
        return new PersistentState(
                created.server(), HardState.INITIAL, SnapshotPoint.NONE, created.configuration(), List.of());
    }
}
