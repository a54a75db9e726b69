package io.ringleader.store;

import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.StateDigest;
import java.util.List;
import java.util.OptionalLong;

/**
 * What a store has done with one entry of the log.
 *
 * @param answered how many commands have results, counted from the beginning of the batch. The remaining commands had no
 *     effect, and their sender puts them into a batch with a new number
 * @param lockedKey the hash of the key at which the batch has stopped, if it waits for a transaction
 * @param lackingBytes if a write waits for evictions, about how much free memory the rest of the batch needs; otherwise
 *     0. See {@link CommandBatch#mostFreeBytes}
 * @param isDigestWanted whether the entry asks every replica for a digest of its present state
 * @param digests the digests of replicas that the entry contains; usually none
 */
public record AppliedEntry(
        Outcome outcome,
        int answered,
        OptionalLong lockedKey,
        long lackingBytes,
        boolean isDigestWanted,
        List<StateDigest> digests) {
    public enum Outcome {
        /** The commands were executed, or there were none. */
        APPLIED,
        /** The batch had been applied before. Nothing was executed, and its results are returned again. */
        REPEATED,
        /**
         * The channel has sent newer batches, so nobody waits for the results of this batch. Nothing was
         * executed, and there are no results.
         */
        STALE
    }

    static final AppliedEntry NO_RESULTS = executed(0);
    static final AppliedEntry STALE = new AppliedEntry(Outcome.STALE, 0, OptionalLong.empty(), 0);

    private AppliedEntry(Outcome outcome, int answered, OptionalLong lockedKey, long lackingBytes) {
        this(outcome, answered, lockedKey, lackingBytes, false, List.of());
    }

    static AppliedEntry executed(int answered) {
        return lacking(answered, 0);
    }

    static AppliedEntry repeated(int answered) {
        return new AppliedEntry(Outcome.REPEATED, answered, OptionalLong.empty(), 0);
    }

    static AppliedEntry stoppedAtLock(int answered, long keyHash) {
        return new AppliedEntry(Outcome.APPLIED, answered, OptionalLong.of(keyHash), 0);
    }

    static AppliedEntry lacking(int answered, long bytes) {
        return new AppliedEntry(Outcome.APPLIED, answered, OptionalLong.empty(), bytes);
    }

    AppliedEntry withDigests(boolean isWanted, List<StateDigest> contained) {
        return new AppliedEntry(outcome, answered, lockedKey, lackingBytes, isWanted, contained);
    }
}
