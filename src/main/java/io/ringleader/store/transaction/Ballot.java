package io.ringleader.store.transaction;

import io.ringleader.store.command.Vote;

/**
 * Decides the outcome of a transaction from the votes of its participants: the transaction commits if all of them have
 * voted YES. So every node that collects the votes finds the same outcome. This class is not thread-safe.
 */
public final class Ballot {
    public enum Outcome {
        /** Some votes are missing. */
        OPEN,
        /** Every participant has voted YES, or a participant has committed already. */
        COMMITTED,
        /** A participant has not voted YES and never will, so the transaction never takes effect. */
        DEAD
    }

    private static final byte MISSING = 0;

    private final byte[] votes;

    public Ballot(int participants) {
        votes = new byte[participants];
    }

    public void vote(int participant, byte vote) {
        votes[participant] = vote;
    }

    /**
     * Called when a participant is asked for its vote again. Forgets the earlier vote, because the new vote may differ.
     */
    public void ask(int participant) {
        votes[participant] = MISSING;
    }

    public byte vote(int participant) {
        return votes[participant];
    }

    public boolean isMissing(int participant) {
        return votes[participant] == MISSING;
    }

    /** Returns whether the participant may still keep keys locked for the transaction. */
    public boolean mayHoldKeys(int participant) {
        return switch (votes[participant]) {
            case MISSING, Vote.YES, Vote.PINNED -> true;
            default -> false;
        };
    }

    public Outcome outcome() {
        boolean open = false;
        boolean dead = false;
        for (byte vote : votes) {
            switch (vote) {
                case Vote.COMMITTED -> {
                    return Outcome.COMMITTED;
                }
                case MISSING -> open = true;
                // A participant answers PINNED if it has voted YES and the coordinator can no longer withdraw the
                // transaction. So PINNED counts as YES.
                case Vote.YES, Vote.PINNED -> {}
                default -> dead = true;
            }
        }
        if (dead) {
            return Outcome.DEAD;
        }
        return open ? Outcome.OPEN : Outcome.COMMITTED;
    }
}
