package io.ringleader.gateway.transaction;

import io.ringleader.store.command.Vote;
import io.ringleader.store.transaction.Ballot;
import io.ringleader.store.transaction.Ballot.Outcome;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The answers of the participants to one attempt, and what they mean for the client. */
final class VoteTally {
    static final byte NONE = 0;

    private final TransactionPlan plan;
    private final int[] partitions;
    private final Ballot ballot;
    private final boolean[] asked;
    /** By participant: the index of the part or command that has caused its vote; -1 if there is none. */
    private final int[] causes;

    /** Only for a run. By participant: the results of its commands; null until they arrive. */
    private final byte[][] results;

    /** The participant that has the key with the transaction's name; -1 if the transaction has no name. */
    private final int nameParticipant;
    /**
     * What the participant with the name has answered to COMMIT or ABORT. If the answer is GONE, this attempt had locked the
     * name until the ABORT. So no other request can have used the name in the meantime.
     */
    private byte onRelease = NONE;

    /** The first outcome that has followed from the ballot. It never changes afterwards. */
    private Outcome outcome = Outcome.OPEN;

    private boolean isDoubted;

    VoteTally(TransactionPlan plan) {
        this.plan = plan;
        partitions = plan.partitions();
        ballot = new Ballot(partitions.length);
        asked = new boolean[partitions.length];
        causes = new int[partitions.length];
        results = new byte[partitions.length][];
        nameParticipant = plan.hasName() ? Arrays.binarySearch(partitions, plan.nameIn()) : -1;
    }

    // ---- answers

    /** Called for a PREPARE or a WITHDRAW. The vote of the participant is missing until it answers. */
    void ask(int participant) {
        asked[participant] = true;
        ballot.ask(participant);
    }

    void count(int participant, byte vote, int part) {
        ballot.vote(participant, vote);
        causes[participant] = part;
        outcome = outcome == Outcome.OPEN ? ballot.outcome() : outcome;
    }

    void onRan(int participant, byte[] ofCommands) {
        results[participant] = ofCommands;
    }

    /** Called with the answer to a COMMIT or an ABORT. */
    void onConfirmed(int participant, byte answer) {
        onRelease = participant == nameParticipant ? answer : onRelease;
    }

    /** Called when a participant may have committed the transaction without saying so. */
    void doubt() {
        isDoubted = true;
    }

    // ---- the state of the attempt

    Outcome outcome() {
        return outcome;
    }

    boolean proveCommit() {
        return ballot.outcome() == Outcome.COMMITTED;
    }

    boolean wasAsked(int participant) {
        return asked[participant];
    }

    boolean wereAllAsked() {
        for (boolean each : asked) {
            if (!each) {
                return false;
            }
        }
        return true;
    }

    boolean isMissing(int participant) {
        return asked[participant] && ballot.isMissing(participant);
    }

    /** Whether the participant knows nothing of the attempt, for example because its disks were too full for the PREPARE. */
    boolean hasNothing(int participant) {
        return asked[participant] && ballot.vote(participant) == Vote.NOTHING;
    }

    boolean mayHoldKeys(int participant) {
        return asked[participant] && ballot.mayHoldKeys(participant);
    }

    boolean isAnyMissing() {
        for (int i = 0; i < partitions.length; i++) {
            if (isMissing(i)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the partitions that were asked and have not voted. */
    int[] missing() {
        return IntStream.range(0, partitions.length)
                .filter(this::isMissing)
                .map(i -> partitions[i])
                .toArray();
    }

    String nameOfVote(int participant) {
        return Vote.name(ballot.vote(participant));
    }

    // ---- the reply to the client of a transaction

    /** Returns the vote that decides the reply; {@link #NONE} if that vote is still missing. */
    byte verdict() {
        if (outcome != Outcome.DEAD) {
            return outcome == Outcome.OPEN ? NONE : Vote.YES;
        }
        if (nameParticipant >= 0) {
            // Look first at the vote of the participant that stores the transaction's name. Only this vote shows
            // whether an earlier request has committed the transaction. If it has, the other participants may vote NO,
            // because the earlier request has changed the items.
            if (!asked[nameParticipant]) {
                return Vote.GONE; // nothing is known about the name
            }
            byte onName = ballot.vote(nameParticipant);
            if (onName == Vote.COMMITTED) {
                return Vote.DONE; // other nodes have committed this attempt, and a participant has already forgotten it
            }
            if (onName != Vote.YES && onName != Vote.PINNED) {
                return onName;
            }
            if (onRelease != Vote.GONE) {
                // Wait until this participant has answered the ABORT. If its result is not GONE, another node had
                // already ended this attempt and unlocked the name. Since then, another request may have been committed
                // under the same name.
                return onRelease == NONE ? NONE : Vote.GONE;
            }
        }
        byte decisive = refusal() != NONE ? refusal() : firstOf(Vote.BUSY, Vote.GONE);
        return decisive == NONE ? Vote.NOTHING : decisive;
    }

    /** Returns the vote that refuses the transaction if its name is unused; {@link #NONE} if there is none. */
    byte refusal() {
        return firstOf(Vote.NO, Vote.NON_NUMERIC, Vote.OVERFLOW, Vote.TOO_LARGE, Vote.OUT_OF_MEMORY);
    }

    private byte firstOf(byte... wanted) {
        for (byte vote : wanted) {
            if (voterOf(vote) >= 0) {
                return vote;
            }
        }
        return NONE;
    }

    private int voterOf(byte vote) {
        for (int i = 0; i < partitions.length; i++) {
            if (ballot.vote(i) == vote) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the key that has caused this refusal; null if no single key has. */
    byte[] refusedKey(byte refusal) {
        int i = voterOf(refusal);
        return causes[i] < 0 ? null : plan.key(partitions[i], causes[i]);
    }

    /** Whether a participant has named a locked key for which its queue had no room. */
    boolean hasMetFullQueue() {
        return IntStream.range(0, partitions.length).anyMatch(this::namesObstacle);
    }

    private boolean namesObstacle(int participant) {
        return ballot.vote(participant) == Vote.BUSY && causes[participant] >= 0;
    }

    /**
     * Whether the transaction may have been committed although {@link #outcome} says that it is dead. This is possible
     * because participants forget old transactions. But if a participant has refused or aborted the transaction, the
     * transaction was certainly not committed.
     */
    boolean isUncertain() {
        byte verdict = verdict();
        return isDoubted && (verdict == NONE || verdict == Vote.NOTHING);
    }

    /**
     * Whether it is certain that no earlier request has committed the transaction under the same name. Also true if the
     * transaction has no name. The result has no meaning if the verdict is DONE.
     */
    boolean hasFoundNameFree() {
        return nameParticipant < 0
                || switch (ballot.vote(nameParticipant)) {
                    case NONE, Vote.BUSY, Vote.NOTHING -> false;
                    case Vote.YES, Vote.PINNED -> onRelease == Vote.GONE;
                    default -> true;
                };
    }

    // ---- the reply to the client of a run

    /** Returns the results of the participant's commands; null if they have not arrived. */
    byte[] results(int participant) {
        return results[participant];
    }

    /** Returns how many participants have named a command that they cannot execute now. */
    int refusals() {
        return (int) IntStream.range(0, partitions.length)
                .filter(this::namesObstacle)
                .count();
    }

    /**
     * Returns for each participant the index of the first command that it cannot execute now. The index is
     * {@link Run#NO_OBSTACLE} if it has named no such command.
     */
    int[] obstacles() {
        int[] found = new int[partitions.length];
        Arrays.setAll(found, i -> namesObstacle(i) ? causes[i] : Run.NO_OBSTACLE);
        return found;
    }
}
