package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.Failure;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Notice;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import io.ringleader.store.transaction.Ballot.Outcome;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One <em>attempt</em> to commit a transaction. The <em>participants</em> are the partitions that have some of its keys.
 *
 * <ol>
 *   <li>The attempt sends a PREPARE to each participant. A participant that votes YES has the PREPARE in its log, and locks its keys.
 *   <li>The votes decide: the transaction is committed when all participants have voted YES. The attempt sends COMMIT or ABORT
 *       until each participant has confirmed it. A single participant commits with its vote, and needs no second phase.
 * </ol>
 *
 * <p>The attempt writes nothing to a disk. If its process dies, a node collects the same votes, and finds the same outcome.
 *
 * <p>If a key is locked, the participant answers WAITING, and sends its vote later in a {@link Notice}. Until the decision, the attempt
 * can {@linkplain #withdraw withdraw} from its participants, so that they release its keys. It does so if a vote is late, or if it
 * waits and is <em>wounded</em>: an older transaction or a plain command waits for one of its keys. This prevents deadlocks.
 *
 * <p>You need three other files: {@link Vote} explains each answer, {@link VoteTally} keeps the answers of this attempt, and
 * {@link io.ringleader.store.transaction.Ballot} derives the outcome from them.
 */
final class TwoPhaseCommit implements ResultHandler {
    private static final byte NONE = 0;
    private static final int NO_PART = -1;
    private static final long ABOUT_BYTES = 64;

    /** The {@link Transaction} or {@link MergedRun} that has begun the attempt. */
    interface Owner {
        /** Called after each answer. The owner may reply to its client, or begin another attempt. */
        void onProgress(TwoPhaseCommit answered);

        /** Whether no PREPARE may be sent or repeated any more. */
        boolean isGivenUp();

        boolean isNearlyLate();

        boolean hasMemory();

        /** Called when the attempt is finished, and no longer needs the owner's memory. */
        void unpin();
    }

    /** What the attempt knows about one participant, apart from its vote. */
    private static final class Participant {
        /** The request that the participant has not answered yet. */
        byte inFlight = NONE;
        /** Whether the participant has answered WAITING, and the attempt expects its notice. */
        boolean waits;
        /** The notice with the vote; null until it arrives. It may overtake the answer WAITING. */
        Notice notice;
        /** Whether the participant knows the outcome, or need not know it. */
        boolean isFinished;
    }

    final TransactionId id;
    final Owner request;
    /** Has the commands. */
    final TransactionPlan plan;
    /** Keeps the ballot, and the details for the reply. */
    final VoteTally votes;
    /** Ascending. The index of a partition in this array is the number of the participant. */
    final int[] partitions;

    private final Participant[] participants;
    /** Decides which of two transactions is older. */
    private final long startTime;
    /** Groups of partitions, which vote in turn. Slow partitions go first, so that no keys stay locked while they vote. */
    private final List<int[]> order;

    /** What all attempts of this gateway share, such as the router. */
    private final UnfinishedAttempts attempts;

    private boolean hasWaited;
    private boolean isWounded;
    private Optional<String> failure = Optional.empty();

    TwoPhaseCommit(
            TransactionId id,
            Owner request,
            TransactionPlan plan,
            long startTime,
            List<int[]> order,
            UnfinishedAttempts attempts) {
        this.id = id;
        this.request = request;
        this.plan = plan;
        this.startTime = startTime;
        this.order = order;
        this.attempts = attempts;
        votes = new VoteTally(plan);
        partitions = plan.partitions();
        participants = new Participant[partitions.length];
        Arrays.setAll(participants, _ -> new Participant());
    }

    // ---- phase 1: collect the votes

    /**
     * Asks the next group if all earlier participants have voted. Usually there is only one group.
     *
     * <p>Gives up if this process has taken a higher incarnation since the attempt began, as if it had restarted.
     * Suppose other nodes have noticed the higher incarnation, and have aborted the attempt. A participant forgets
     * this abort when it gets a transaction of the higher incarnation. If this participant then got a PREPARE, it would vote YES,
     * and would be the only participant that commits.
     */
    void prepare() {
        for (int[] group : order) {
            boolean haveVoted = true;
            for (int partition : group) {
                int i = Arrays.binarySearch(partitions, partition);
                if (!votes.wasAsked(i)) {
                    if (!attempts.isMine(id)) {
                        giveUp();
                        return;
                    }
                    sendPrepare(i);
                }
                haveVoted &= !votes.isMissing(i);
            }
            if (!haveVoted) {
                return;
            }
        }
    }

    private void sendPrepare(int i) {
        require(!votes.wasAsked(i), "a participant is asked to prepare once");
        votes.ask(i);
        participants[i].inFlight = Op.PREPARE;
        attempts.memory.onAsked(partitions[i], plan);
        long bytes = plan.prepareBytes(partitions[i]) + (canWait() ? TransactionCommands.START_TIME_BYTES : 0);
        long resultBytes = plan.resultBytes(partitions[i]);
        attempts.router.askTransaction(partitions[i], out -> writePrepare(i, out), bytes, resultBytes, this, i);
    }

    private void writePrepare(int i, ByteWriter out) {
        ByteWriter parts = plan.partsOf(partitions[i]);
        long oldest = attempts.oldest(partitions[i]);
        require(oldest <= id.number(), "a participant forgets no unfinished attempt");
        if (plan.isRun()) {
            TransactionCommands.run(out, id, oldest, attempts.lockWaitMillis, partitions, parts);
        } else {
            TransactionCommands.prepare(out, id, oldest, attempts.lockWaitMillis, partitions, startTime, parts);
        }
    }

    /** Called with each answer of a participant, in both phases. The slot is the number of the participant. */
    @Override
    public void onResult(boolean write, long slot, byte[] buffer, int offset, int end) {
        ResultReader result = ResultReader.first(buffer, offset, end);
        int i = (int) slot;
        byte answered = participants[i].inFlight;
        require(answered != NONE, "each request to a participant has one result");
        participants[i].inFlight = NONE;
        if (result.code() == Result.RAN) {
            // A run is a transaction of pipelined commands. Its YES comes with their results.
            int from = result.valueOffset();
            votes.onRan(i, Arrays.copyOfRange(buffer, from, from + result.valueLength()));
            onVote(i, Vote.YES, NO_PART);
        } else if (result.code() != Result.VOTE) {
            throw new IllegalStateException("A participant answered " + Result.name(result.code()) + ", not a vote.");
        } else if (answered == Op.COMMIT || answered == Op.ABORT) {
            votes.onConfirmed(i, result.vote());
            finish(i);
            request.onProgress(this);
        } else if (result.vote() == Vote.WAITING) {
            onWaiting(i);
        } else {
            if (answered == Op.WITHDRAW && result.vote() == Vote.NOTHING) {
                // Perhaps other nodes have committed the transaction, and the participant has forgotten it.
                votes.doubt();
            }
            onVote(i, result.vote(), result.part());
        }
    }

    /** @param part the command or condition that has caused a refusal */
    private void onVote(int i, byte vote, int part) {
        participants[i].waits = false;
        boolean wasOpen = votes.outcome() == Outcome.OPEN;
        votes.count(i, vote, part);
        if (votes.outcome() == Outcome.OPEN) {
            if (order.size() > 1) {
                prepare();
            }
        } else if (wasOpen) {
            for (int each = 0; each < partitions.length; each++) {
                sendDecision(each);
            }
        } else {
            sendDecision(i);
        }
        request.onProgress(this);
    }

    // ---- phase 2: send the decision

    private void sendDecision(int i) {
        Participant participant = participants[i];
        if (participant.inFlight != NONE || participant.isFinished) {
            return; // the participant gets the decision after its answer
        }
        if (partitions.length > 1 && votes.mayHoldKeys(i)) {
            if (participant.waits) {
                // The attempt no longer needs this vote. BUSY would be a false proof that the vote was never YES.
                votes.count(i, Vote.NOTHING, NO_PART);
            }
            send(i, votes.outcome() == Outcome.COMMITTED ? Op.COMMIT : Op.ABORT);
        } else {
            finish(i);
        }
    }

    private void send(int i, byte op) {
        expect(!participants[i].isFinished, "a participant that knows the outcome gets no further request");
        require(op != Op.COMMIT || votes.proveCommit(), "a commit needs the votes of all");
        require(op != Op.ABORT || votes.outcome() == Outcome.DEAD, "only a dead attempt is aborted");
        participants[i].inFlight = op;
        participants[i].waits = false;
        attempts.router.askTransaction(
                partitions[i], out -> TransactionCommands.about(out, op, id), ABOUT_BYTES, 0, this, i);
    }

    private void finish(int i) {
        Participant participant = participants[i];
        require(
                !participant.isFinished && participant.inFlight == NONE,
                "a participant finishes once, after its last result");
        require(
                votes.outcome() != Outcome.OPEN || partitions.length == 1,
                "participants finish only after the decision");
        participant.isFinished = true;
        if (votes.wasAsked(i)) {
            attempts.memory.onFinished(partitions[i], plan);
        }
        for (Participant each : participants) {
            if (!each.isFinished) {
                return;
            }
        }
        attempts.onFinished(this);
    }

    // ---- waiting for locks, see LockQueue

    private void onWaiting(int i) {
        Participant participant = participants[i];
        hasWaited = true;
        participant.waits = true;
        if (participant.notice != null) {
            onVote(i, participant.notice.vote(), participant.notice.part());
        } else if (votes.outcome() != Outcome.OPEN) {
            sendDecision(i);
            request.onProgress(this);
        } else {
            giveWayIfWounded();
        }
    }

    void onNotice(Notice notice) {
        int i = Arrays.binarySearch(partitions, notice.partition());
        if (notice.vote() == Vote.WOUNDED) {
            isWounded = true;
            giveWayIfWounded();
        } else if (i >= 0 && participants[i].waits) {
            onVote(i, notice.vote(), notice.part());
        } else if (i >= 0) {
            participants[i].notice = notice;
        }
    }

    /** A wounded attempt that waits for no lock ends soon anyway, so it keeps its keys. */
    private void giveWayIfWounded() {
        if (isWounded && isWaiting()) {
            Marks.reached("a wounded transaction gives way");
            attempts.wounds++;
            withdraw();
        }
    }

    // ---- giving up

    /**
     * Takes back the votes YES, and leaves the queues. The answers decide the outcome, like votes: a participant answers PINNED if
     * another node has already counted its vote, and COMMITTED if the transaction has taken effect meanwhile.
     */
    void withdraw() {
        require(votes.outcome() == Outcome.OPEN, "only an undecided attempt withdraws");
        for (int i = 0; i < partitions.length; i++) {
            if (hasAnswered(i)) {
                votes.ask(i);
                send(i, Op.WITHDRAW);
            }
        }
    }

    /**
     * Asks no more participants. So if a participant was not asked yet, the transaction can never be committed. Called when the
     * time is up, or when this process has taken a higher incarnation.
     */
    void giveUp() {
        for (int i = 0; i < partitions.length; i++) {
            if (votes.outcome() == Outcome.OPEN && !votes.wasAsked(i)) {
                onVote(i, Vote.NOTHING, NO_PART);
            }
        }
    }

    /**
     * Called when the router has given up a request. The attempt repeats each request except a PREPARE:
     *
     * <pre>
     * request   may it arrive?  case                     the attempt
     * PREPARE   no              a higher incarnation     counts BUSY, so that another attempt follows
     * PREPARE   no              otherwise                counts NOTHING, and so is dead
     * PREPARE   yes             one participant          has an unknown outcome; sends WITHDRAW if it may be in the queue
     * PREPARE   yes             several participants     sends WITHDRAW, whose answer counts as the vote
     * others    yes or no                                sends the request again later
     * </pre>
     */
    @Override
    public void onFailure(boolean write, long slot, Failure failure) {
        int i = (int) slot;
        byte failed = participants[i].inFlight;
        require(failed != NONE, "only a request in flight can fail");
        if (failed == Op.PREPARE && !failure.isUncertain() && !attempts.isMine(id)) {
            // The PREPARE had to keep the old incarnation of this process. Another attempt will have the new one.
            participants[i].inFlight = NONE;
            onVote(i, Vote.BUSY, 0);
            return;
        }
        this.failure = Optional.of(failure.reason());
        if (failed != Op.PREPARE) {
            Marks.reached("the outcome of a transaction does not reach a participant");
            attempts.later(() -> send(i, failed));
        } else if (!failure.isUncertain()) {
            participants[i].inFlight = NONE;
            onVote(i, Vote.NOTHING, NO_PART);
        } else if (partitions.length == 1) {
            Marks.reached("a transaction of one partition has an unknown outcome");
            participants[i].inFlight = NONE;
            votes.doubt();
            if (canWait()) {
                send(i, Op.WITHDRAW); // a waiter must not commit long after its client has got an error
            } else {
                finish(i);
            }
            request.onProgress(this);
        } else {
            Marks.reached("a PREPARE has an unknown outcome");
            // The PREPARE may still arrive. So send a WITHDRAW, which gets a later batch number. Once the partition has
            // applied the WITHDRAW, it ignores the PREPARE.
            send(i, Op.WITHDRAW);
        }
    }

    @Override
    public boolean hasGivenUp(long slot) {
        return participants[(int) slot].inFlight == Op.PREPARE && request.isGivenUp();
    }

    @Override
    public boolean isIndependent() {
        return true;
    }

    // ---- questions

    /** Whether the attempt is undecided, and is in the queue of a participant. */
    boolean isWaiting() {
        return hasWaited
                && votes.outcome() == Outcome.OPEN
                && Arrays.stream(participants).anyMatch(each -> each.waits);
    }

    boolean isWounded() {
        return isWounded;
    }

    /** Returns the partitions that have a request in flight. */
    int[] unanswered() {
        return IntStream.range(0, partitions.length)
                .filter(i -> participants[i].inFlight != NONE)
                .map(i -> partitions[i])
                .toArray();
    }

    boolean hasWaited() {
        return hasWaited;
    }

    boolean canWait() {
        return startTime != TransactionCommands.NO_START_TIME;
    }

    /** Whether the attempt is undecided, and has locks or a place in a queue that it could give back. */
    boolean canWithdraw() {
        for (int i = 0; votes.outcome() == Outcome.OPEN && i < partitions.length; i++) {
            if (hasAnswered(i)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasAnswered(int i) {
        return votes.wasAsked(i) && participants[i].inFlight == NONE && !participants[i].isFinished;
    }

    /** Whether the answer to a PREPARE is still expected. */
    boolean isPreparing() {
        for (Participant each : participants) {
            if (each.inFlight == Op.PREPARE) {
                return true;
            }
        }
        return false;
    }

    /** Whether the attempt has only one participant, which is not known to have let it wait. */
    boolean hasOnePhase() {
        return partitions.length == 1 && !hasWaited;
    }

    /** After a failure, a single participant may have let the attempt wait without saying so. */
    boolean mayLeaveRecords() {
        return !hasOnePhase() || (canWait() && failure.isPresent());
    }

    /** Returns why a participant could not be reached in time; empty if there was no such failure. */
    Optional<String> failure() {
        return failure;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(id + " is " + votes.outcome());
        for (int i = 0; i < partitions.length; i++) {
            Participant participant = participants[i];
            text.append(", partition ").append(partitions[i]).append(" voted ").append(votes.nameOfVote(i));
            text.append(participant.waits ? " and lets it wait" : "");
            text.append(participant.inFlight == NONE ? "" : " and is asked to " + Op.name(participant.inFlight));
            text.append(participant.isFinished ? " and knows" : "");
        }
        return text + failure.map(why -> ", " + why).orElse("");
    }
}
