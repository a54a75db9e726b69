package io.ringleader.raft;

import io.ringleader.raft.Message.AppendEntries;

/**
 * Checks the arguments that the owner passes to a {@link Raft}, before they change any state. Each error says what the
 * owner must do instead.
 */
final class Contract {
    private Contract() {}

    static void checkMessage(RaftState state, Message message) {
        if (message.to() != state.self) {
            throw new IllegalArgumentException("Server " + state.self + " was given " + message
                    + ". Pass each message to the replica whose id is Message.to().");
        }
        if (message instanceof AppendEntries request) {
            for (Entry entry : request.entries()) {
                entry.requirePayload();
            }
        }
    }

    static void checkLaterTerm(RaftState state, long term) {
        if (term <= state.term()) {
            throw new IllegalArgumentException("Server " + state.self + " is at term " + state.term()
                    + ", and cannot continue in term " + term + ". Choose a term that no replica has reached.");
        }
    }

    static void checkEntry(RaftState state, long index) {
        if (index < state.log.firstIndex() || index > state.log.lastIndex()) {
            throw new IndexOutOfBoundsException("The log has no entry " + index + ": it has the entries after "
                    + state.log.base().index() + " and up to " + state.log.lastIndex()
                    + ". Apply the entries from lastApplied() + 1 to commitIndex().");
        }
    }

    static void checkConfigurationAt(RaftState state, long index) {
        if (index < state.log.snapshot().index()) {
            throw new IllegalArgumentException("The configuration at index " + index
                    + " is not known, because the snapshot at " + state.log.snapshot()
                    + " has replaced the log. Ask for the index of the snapshot, or for a later index.");
        }
    }

    static void checkSnapshot(RaftState state, long index) {
        if (index > state.commitIndex()) {
            throw new IllegalArgumentException("A snapshot at index " + index + " would contain uncommitted entries:"
                    + " the commit index is " + state.commitIndex() + ". Take the snapshot at lastApplied().");
        }
    }
}
