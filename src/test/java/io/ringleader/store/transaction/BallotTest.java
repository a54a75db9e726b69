package io.ringleader.store.transaction;

import static io.ringleader.store.command.Vote.NO;
import static io.ringleader.store.command.Vote.PINNED;
import static io.ringleader.store.command.Vote.YES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.Vote;
import io.ringleader.store.transaction.Ballot.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what follows from the votes of the participants of a transaction. */
class BallotTest {
    private static final byte MISSING = -1;
    private static final List<Byte> REFUSALS =
            List.of(NO, Vote.BUSY, Vote.DONE, Vote.OUT_OF_MEMORY, Vote.TOO_LARGE, Vote.NOTHING, Vote.GONE);

    @Test
    void aTransactionCommitsIfAllVoteYes() {
        assertOutcome(Outcome.COMMITTED, YES);
        assertOutcome(Outcome.COMMITTED, YES, YES, YES);
    }

    @Test
    void oneNoOutweighsAMajority() {
        assertOutcome(Outcome.DEAD, YES, YES, NO);
    }

    @Test
    void aMissingVoteLeavesTheOutcomeOpen() {
        assertOutcome(Outcome.OPEN, YES, YES, MISSING);
        assertOutcome(Outcome.OPEN, MISSING, MISSING);
    }

    @Test
    void aRefusalDoesNotWaitForMissingVotes() {
        assertOutcome(Outcome.DEAD, YES, MISSING, NO);
    }

    @Test
    void everyOtherRefusalCountsLikeNo() {
        REFUSALS.forEach(refusal -> assertOutcome(Outcome.DEAD, YES, refusal));
    }

    @Test
    void pinnedCountsLikeYes() {
        for (byte other : List.of(YES, NO, MISSING)) {
            assertThat(ballot(List.of(PINNED, other)).outcome())
                    .as("the outcome of PINNED and %s", name(other))
                    .isEqualTo(ballot(List.of(YES, other)).outcome());
        }
    }

    @Test
    void aParticipantThatHasCommittedDecidesAlone() {
        for (byte other : List.of(YES, MISSING, Vote.NOTHING)) {
            assertOutcome(Outcome.COMMITTED, Vote.COMMITTED, other);
        }
    }

    @Test
    void aParticipantThatMayHavePreparedMayHoldKeys() {
        List.of(YES, PINNED, MISSING).forEach(vote -> assertMayHoldKeys(true, vote));
    }

    @Test
    void aParticipantThatHasRefusedOrFinishedHoldsNoKeys() {
        REFUSALS.forEach(refusal -> assertMayHoldKeys(false, refusal));
        assertMayHoldKeys(false, Vote.COMMITTED);
    }

    /** Tries each vote at each position. */
    private static void assertOutcome(Outcome expected, Byte... votes) {
        List<Byte> rotated = new ArrayList<>(List.of(votes));
        for (int i = 0; i < votes.length; i++) {
            assertThat(ballot(rotated).outcome())
                    .as(
                            "the outcome of %s",
                            rotated.stream().map(BallotTest::name).toList())
                    .isEqualTo(expected);
            Collections.rotate(rotated, 1);
        }
    }

    private static void assertMayHoldKeys(boolean expected, byte vote) {
        assertThat(ballot(List.of(YES, vote)).mayHoldKeys(1))
                .as("mayHoldKeys after %s", name(vote))
                .isEqualTo(expected);
    }

    private static Ballot ballot(List<Byte> votes) {
        Ballot ballot = new Ballot(votes.size());
        for (int participant = 0; participant < votes.size(); participant++) {
            if (votes.get(participant) != MISSING) {
                ballot.vote(participant, votes.get(participant));
            }
        }
        return ballot;
    }

    private static String name(byte vote) {
        return vote == MISSING ? "MISSING" : Vote.name(vote);
    }
}
