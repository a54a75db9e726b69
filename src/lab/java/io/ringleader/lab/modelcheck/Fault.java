package io.ringleader.lab.modelcheck;

/** Mistakes in the program around a Raft. Tests use them to show that the checker finds violations. */
enum Fault {
    NONE,
    /** The disk keeps the term of a hard state and loses the vote. */
    VOTES_ARE_NOT_WRITTEN,
    /** Messages that must wait for the disk are sent at once. */
    PROMISES_DO_NOT_WAIT,
    /** The disk does not write an entry that should replace another entry. */
    OVERWRITES_ARE_LOST,
    /** The disk loses its last entry in a crash, although the entry was durable. */
    CRASHES_LOSE_DURABLE_ENTRIES,
    /** An answer to a round of heartbeats also counts for the next round. */
    READS_ARE_CONFIRMED_BY_OLD_ROUNDS,
    /** The answer of a leader to a follower also counts for the follower's next question. */
    ANSWERS_HOLD_FOR_LATER_READS,
    /**
     * A server ignores candidates that its configuration does not name. But its configuration may be old, and its vote
     * may be needed (§6).
     */
    CANDIDATES_MUST_BE_KNOWN
}
