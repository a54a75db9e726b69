package io.ringleader.raft;

/**
 * {@code currentTerm} and {@code votedFor} of Figure 2.
 *
 * @param term the latest term that this replica has seen, 0 when it is new
 * @param votedFor the candidate that this replica has voted for in that term, {@link #NOBODY} if it has not voted
 */
public record HardState(long term, long votedFor) implements Durable {
    /** No server has this id. */
    public static final long NOBODY = 0;

    /** The state of a new replica. */
    public static final HardState INITIAL = new HardState(0, NOBODY);
}
