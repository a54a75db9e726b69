package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.store.Ballot;
import io.ringleader.store.Ballot.Outcome;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * One attempt to carry out a transaction. The participants are the partitions that have some of the keys. The attempt
 * asks them to prepare the transaction, and decides the outcome from their votes. Then it sends the outcome until every
 * participant has confirmed it.
 */
final class TransactionAttempt implements ResultHandler {
    /** What an attempt needs from its coordinator. */
    interface Coordinator {
        Router router();

        long nowNanos();

        /** The lowest number of all unfinished attempts of this process in which the partition takes part. */
        long oldest(int partition);

        /** Returns how long a plain command waits for a key that the transaction locks, before the command fails. */
        int lockWaitMillis();

        /** Returns whether the client of this unfinished attempt has given up. */
        boolean isGivenUp(TransactionAttempt attempt);

        /** Returns whether the attempt may keep its locks although a participant is busy. */
        boolean mayKeepLocks(TransactionAttempt attempt);

        /** Runs the task after a short time. */
        void later(Runnable task);

        /**
         * Called twice for each partition that is asked. {@code waits} is true when the PREPARE is sent, and false when
         * the partition knows the outcome.
         */
        void onWaiting(TransactionAttempt attempt, int partition, boolean waits);

        /** Called when every participant knows the outcome. */
        void onFinished(TransactionAttempt attempt);
    }

    private static final byte NONE = 0;
    private static final long ABOUT_BYTES = 64;
    /** See {@link #askAgain}. Two wide attempts may wait for each other, so the wait has a limit. */
    private static final int REPEATS = 4;
    /**
     * The attempt also asks again for this many of its slowest round trips. Suppose the busy partition is on this node: otherwise all
     * repeats would be over before a distant rival can release the key.
     */
    private static final int REPEATED_ROUND_TRIPS = 3;
    /** A vote that takes this many times as long as the first vote shows a slow partition, even in a slow cluster. */
    private static final int MUCH_SLOWER = 4;

    final TransactionId id;
    /** The memory that the coordinator counts for this attempt. */
    final long bytes;

    private final TransactionPlan plan;
    private final Coordinator coordinator;
    private final Runnable onVote;
    /** A participant is an index into this array, and into the other arrays that have a value for each participant. */
    private final int[] partitions;

    private final Ballot ballot;
    /** By participant: the operation that the participant has not answered yet; {@link #NONE} if there is none. */
    private final byte[] opInFlight;

    private final boolean[] prepareSent;
    private final boolean[] finished;
    /** Groups of partitions. The attempt asks a group when all earlier groups have voted. */
    private final List<int[]> order;

    /** The partitions whose votes were missing when the attempt first withdrew a vote. */
    private int[] late = {};

    // How long the first and the last vote have taken, to within a tick of the coordinator
    private long firstVoteNanos;
    private long lastVoteNanos;

    private Outcome told = Outcome.OPEN;
    final long beganNanos;

    // Both stop changing at the first repeat, see askAgain.
    private long lastResultNanos;
    private long slowestRoundTripNanos;
    /** When to withdraw a vote, see {@link #loseInterest}; empty until a participant has voted. */
    private OptionalLong withdrawAtNanos = OptionalLong.empty();
    /**
     * The first participant that has voted NO, because a key did not meet the client's condition; -1 if there is none.
     */
    private int refusedBy = -1;

    private int refusedPart;
    /** The participant that has the key with the transaction's name; -1 if the transaction has no name. */
    private final int nameParticipant;
    /**
     * What the participant with the transaction's name has answered to COMMIT or ABORT; {@link #NONE} before this
     * result. If the result is GONE, this attempt had locked the name until the ABORT. So no other request can have
     * used the name in the meantime.
     */
    private byte onRelease = NONE;

    /**
     * For each participant, the results of its commands; null until the participant has sent them. Used only for a run,
     * which is a group of pipelined commands that take effect together, see {@link io.ringleader.store.RunExecutor}.
     */
    private final byte[][] results;
    /**
     * For each participant, the index of its first command that it cannot execute now; {@link Integer#MAX_VALUE} if it
     * has not reported such a command. Used only for a run of pipelined commands.
     */
    private final int[] firstBlockedCommand;

    private Optional<String> failure = Optional.empty();
    private boolean uncertain;
    private int repeats;

    /**
     * @param order the groups of partitions in the order in which they are asked
     * @param onVote called after each vote that may decide the reply to the client
     */
    TransactionAttempt(
            TransactionId id,
            TransactionPlan plan,
            long bytes,
            List<int[]> order,
            Coordinator coordinator,
            Runnable onVote,
            long nowNanos) {
        this.id = id;
        this.plan = plan;
        this.bytes = bytes;
        this.coordinator = coordinator;
        this.onVote = onVote;
        partitions = plan.partitions();
        ballot = new Ballot(partitions.length);
        opInFlight = new byte[partitions.length];
        results = new byte[partitions.length][];
        firstBlockedCommand = new int[partitions.length];
        Arrays.fill(firstBlockedCommand, Integer.MAX_VALUE);
        prepareSent = new boolean[partitions.length];
        finished = new boolean[partitions.length];
        this.order = order;
        nameParticipant =
                plan.nameIn() == TransactionPlan.NO_NAME ? -1 : Arrays.binarySearch(partitions, plan.nameIn());
        beganNanos = nowNanos;
        lastResultNanos = nowNanos;
    }

    void begin() {
        askNext();
    }

    /**
     * Asks the next group if all earlier participants have answered. Gives up if this process has taken a higher
     * incarnation since the attempt began.
     *
     * <p>Suppose other nodes have noticed the higher incarnation, and have aborted the attempt as if its process had
     * died. A participant forgets this abort when it gets a transaction of the higher incarnation. If this participant
     * then got a PREPARE, it would vote YES, and would be the only participant that commits.
     */
    private void askNext() {
        for (int[] group : order) {
            boolean isAnswered = true;
            for (int partition : group) {
                int i = Arrays.binarySearch(partitions, partition);
                if (!prepareSent[i]) {
                    if (id.incarnation() == coordinator.router().incarnation.current()) {
                        send(i, Op.PREPARE);
                    } else {
                        giveUp();
                        return;
                    }
                }
                isAnswered &= opInFlight[i] == NONE;
            }
            if (!isAnswered) {
                return;
            }
        }
    }

    private void send(int i, byte op) {
        expect(!finished[i], "a participant that knows the outcome gets no further request");
        require(op != Op.PREPARE || !prepareSent[i], "only a busy participant is asked to prepare again");
        require(op != Op.COMMIT || ballot.outcome() == Outcome.COMMITTED, "a commit needs the votes of all");
        require(op != Op.ABORT || told == Outcome.DEAD, "only a dead attempt is aborted");
        opInFlight[i] = op;
        if (op == Op.PREPARE) {
            prepareSent[i] = true;
            coordinator.onWaiting(this, partitions[i], true);
            long bytes = prepareBytes(plan.partsOf(partitions[i]).length(), partitions);
            coordinator
                    .router()
                    .askTransaction(
                            partitions[i],
                            out -> writePrepare(i, out),
                            bytes,
                            plan.resultBytes(partitions[i]),
                            this,
                            i);
        } else {
            coordinator
                    .router()
                    .askTransaction(
                            partitions[i], out -> TransactionCommands.about(out, op, id), ABOUT_BYTES, 0, this, i);
        }
    }

    private static long prepareBytes(long partsBytes, int[] participants) {
        return TransactionCommands.PREPARE_OVERHEAD_BYTES + (long) participants.length * Integer.BYTES + partsBytes;
    }

    /**
     * Returns the largest size that a log entry of the transaction can have. A PREPARE has this size if a single
     * participant has all keys.
     */
    static long entryBytes(long partsBytes, int[] participants) {
        return CommandBatch.HEADER_BYTES + prepareBytes(partsBytes, participants);
    }

    private void writePrepare(int i, ByteWriter out) {
        ByteWriter parts = plan.partsOf(partitions[i]);
        long oldest = coordinator.oldest(partitions[i]);
        require(oldest <= id.number(), "a participant forgets no unfinished attempt");
        if (plan.isRun()) {
            TransactionCommands.run(out, id, oldest, coordinator.lockWaitMillis(), partitions, parts);
            return;
        }
        TransactionCommands.prepare(out, id, oldest, coordinator.lockWaitMillis(), partitions, parts);
    }

    // ---- results

    @Override
    public boolean hasGivenUp(long slot) {
        return opInFlight[(int) slot] == Op.PREPARE && coordinator.isGivenUp(this);
    }

    @Override
    public boolean isIndependent() {
        return true;
    }

    @Override
    public void onResult(boolean write, long slot, byte[] buffer, int offset, int end) {
        ResultReader result = ResultReader.first(buffer, offset, end);
        int i = (int) slot;
        byte answered = opInFlight[i];
        require(answered != NONE, "each request to a participant has one result");
        opInFlight[i] = NONE;
        if (order.size() > 1 && repeats == 0) {
            long nowNanos = coordinator.nowNanos();
            slowestRoundTripNanos = Math.max(slowestRoundTripNanos, nowNanos - lastResultNanos);
            lastResultNanos = nowNanos;
        }
        if (result.code() == Result.RAN) {
            int from = result.valueOffset();
            results[i] = Arrays.copyOfRange(buffer, from, from + result.valueLength());
            vote(i, Vote.YES, -1);
            return;
        } else if (result.code() != Result.VOTE) {
            throw new IllegalStateException("A participant answered " + Result.name(result.code()) + ", not a vote.");
        }
        if (answered == Op.COMMIT || answered == Op.ABORT) {
            finish(i);
            if (i == nameParticipant) {
                onRelease = result.vote();
                onVote.run();
            }
            return;
        }
        if (answered == Op.PREPARE && result.vote() == Vote.BUSY && mayAskAgain(i)) {
            askAgain(i);
            return;
        }
        // The result NOTHING of a WITHDRAW means that the participant has no record of the transaction. Perhaps it
        // never prepared the transaction. But perhaps other nodes have committed the transaction, and the participant
        // has already forgotten it. So the outcome is uncertain.
        uncertain |= answered == Op.WITHDRAW && result.vote() == Vote.NOTHING;
        vote(i, result.vote(), result.part());
    }

    private boolean hasRepeatsLeft() {
        long waitedNanos = coordinator.nowNanos() - lastResultNanos;
        return repeats < REPEATS || waitedNanos < slowestRoundTripNanos * REPEATED_ROUND_TRIPS;
    }

    /**
     * An attempt waits only while it holds locks in a lower partition. Suppose two rivals have each locked one of two
     * partitions: the rival with the higher partition gives up at once, so the other rival can commit.
     */
    private boolean mayAskAgain(int busy) {
        return told == Outcome.OPEN
                && order.size() > 1
                && hasRepeatsLeft()
                && IntStream.range(0, busy).anyMatch(i -> ballot.vote(i) == Vote.YES)
                && coordinator.mayKeepLocks(this);
    }

    /**
     * Keeps the locks, and asks a busy participant again. So an old transaction waits where a young one gives up, as in
     * wait-die. The vote BUSY leaves no record, so the participant is like a participant that was not asked yet.
     */
    private void askAgain(int i) {
        Marks.reached("an old transaction keeps its locks and asks again");
        repeats++;
        prepareSent[i] = false;
        coordinator.onWaiting(this, partitions[i], false);
        askNext();
    }

    @Override
    public void onFailure(boolean write, long slot, String reason, boolean mayBeDone) {
        int i = (int) slot;
        byte failed = opInFlight[i];
        require(failed != NONE, "only a request in flight can fail");
        if (failed == Op.PREPARE
                && !mayBeDone
                && id.incarnation() != coordinator.router().incarnation.current()) {
            // The PREPARE had to keep the old incarnation of this process. Another attempt will have the new one.
            opInFlight[i] = NONE;
            vote(i, Vote.BUSY, 0);
            return;
        }
        // the coordinator writes its own text before the colon
        failure = Optional.of(reason.substring(reason.indexOf(": ") + 2));
        if (failed != Op.PREPARE) {
            Marks.reached("the outcome of a transaction does not reach a participant");
            coordinator.later(() -> send(i, failed));
        } else if (!mayBeDone) {
            opInFlight[i] = NONE;
            vote(i, Vote.NOTHING, -1);
        } else if (partitions.length == 1) {
            opInFlight[i] = NONE;
            Marks.reached("a transaction of one partition has an unknown outcome");
            uncertain = true;
            finish(i);
            onVote.run();
        } else {
            Marks.reached("a PREPARE has an unknown outcome");
            // The PREPARE may still arrive. So send a WITHDRAW, which gets a later batch number. Once the partition has
            // applied the WITHDRAW, it ignores the PREPARE.
            send(i, Op.WITHDRAW);
        }
    }

    private void vote(int i, byte vote, int part) {
        ballot.vote(i, vote);
        if (vote == Vote.BUSY && part >= 0) {
            firstBlockedCommand[i] = part;
        }
        if (vote == Vote.NO && refusedBy < 0) {
            refusedBy = i;
            refusedPart = part;
        }
        if (told == Outcome.OPEN) {
            told = ballot.outcome();
            if (told != Outcome.OPEN) {
                for (int each = 0; each < partitions.length; each++) {
                    sendDecision(each);
                }
            } else if (order.size() > 1) {
                askNext();
            }
        } else {
            sendDecision(i);
        }
        onVote.run();
    }

    private void sendDecision(int i) {
        if (opInFlight[i] != NONE || finished[i]) {
            return; // the participant gets the outcome after its result
        }
        boolean needsToKnow = prepareSent[i] && partitions.length > 1 && ballot.mayHoldKeys(i);
        if (!needsToKnow) {
            finish(i);
        } else {
            send(i, told == Outcome.COMMITTED ? Op.COMMIT : Op.ABORT);
        }
    }

    private void finish(int i) {
        require(!finished[i] && opInFlight[i] == NONE, "a participant finishes once, after its last result");
        require(told != Outcome.OPEN || isOfOnePartition(), "participants finish only after the decision");
        finished[i] = true;
        if (prepareSent[i]) {
            coordinator.onWaiting(this, partitions[i], false);
        }
        for (boolean each : finished) {
            if (!each) {
                return;
            }
        }
        coordinator.onFinished(this);
    }

    // ---- silent participants

    /**
     * Releases the keys of a participant if the votes of other participants take too long. Called regularly. Suppose
     * partition 1 has voted YES and so locks its keys, but partition 2 has still not voted after {@code voteWaitNanos}.
     * Then the coordinator withdraws the vote of partition 1, so that partition 1 releases its keys. The vote cannot be
     * withdrawn if another node has already asked for the outcome.
     *
     * <p>If the first vote was slow, the coordinator waits that much longer, because all disks may be slow. But plain
     * commands wait for the keys, so it adds at most half of their maximum wait. After a withdrawal, later attempts add all
     * of this time. Suppose the leader of partition 1 is near, and a round trip to partition 2 takes two seconds: each attempt
     * would otherwise be withdrawn.
     *
     * @param maxNanos the limit for the whole wait after the first vote. But a participant that is asked only after the
     *     first vote may take a little longer than that vote. Otherwise a slow cluster could never commit in this order
     * @param hasWithdrawn whether the transaction has withdrawn a vote before
     * @return whether this call has withdrawn a vote
     */
    boolean loseInterest(long nowNanos, long voteWaitNanos, long maxNanos, boolean hasWithdrawn) {
        lastVoteNanos = isPreparing() ? nowNanos - beganNanos : lastVoteNanos;
        if (told != Outcome.OPEN || partitions.length == 1) {
            return false;
        }
        for (int i = 0; i < partitions.length; i++) {
            if (opInFlight[i] == NONE && prepareSent[i]) {
                if (withdrawAtNanos.isEmpty()) {
                    firstVoteNanos = nowNanos - beganNanos;
                    long mostNanos = coordinator.lockWaitMillis() * Clock.NANOS_PER_MILLI / 2;
                    long moreNanos = hasWithdrawn ? mostNanos : Math.min(mostNanos, firstVoteNanos);
                    long nextVoteNanos = order.size() > 1 ? firstVoteNanos * 9 / 8 : 0;
                    long limitNanos = Math.max(maxNanos, nextVoteNanos);
                    withdrawAtNanos = OptionalLong.of(nowNanos + Math.min(limitNanos, voteWaitNanos + moreNanos));
                }
                if (nowNanos < withdrawAtNanos.getAsLong()) {
                    return false;
                }
                withdrawAtNanos = OptionalLong.of(nowNanos + voteWaitNanos);
                Marks.reached("a coordinator withdraws a transaction that waits too long");
                if (late.length == 0) {
                    late = missing();
                }
                ballot.ask(i);
                send(i, Op.WITHDRAW);
                return true;
            }
        }
        return false;
    }

    /**
     * Called when the client stops waiting, or when this process has taken a higher incarnation. From now on, the
     * coordinator asks no more participants to prepare the transaction. So if a participant was not asked yet, the
     * transaction can never be committed.
     */
    void giveUp() {
        for (int i = 0; i < partitions.length; i++) {
            if (told == Outcome.OPEN && !prepareSent[i]) {
                vote(i, Vote.NOTHING, -1);
            }
        }
    }

    // ---- the outcome

    Outcome outcome() {
        return told;
    }

    /**
     * Whether the transaction may have been committed although {@link #outcome} says that it is dead. This is possible
     * because participants forget old transactions. But if a participant has refused or aborted the transaction, the
     * transaction was certainly not committed.
     */
    boolean isUncertain() {
        byte verdict = verdict();
        return uncertain && (verdict == NONE || verdict == Vote.NOTHING);
    }

    /** Returns the vote that decides the reply to the client; 0 if that vote is still missing. */
    byte verdict() {
        if (told != Outcome.DEAD) {
            return told == Outcome.OPEN ? NONE : Vote.YES;
        }
        if (nameParticipant >= 0) {
            // Look first at the vote of the participant that stores the transaction's name. Only this vote shows
            // whether an earlier request has committed the transaction. If it has, the other participants may vote NO,
            // because the earlier request has changed the items.
            if (!prepareSent[nameParticipant]) {
                return Vote.GONE; // another attempt has to ask for the name
            }
            byte onName = ballot.vote(nameParticipant);
            if (onName != Vote.YES && onName != Vote.PINNED) {
                return onName;
            }
            if (onRelease != Vote.GONE) {
                // Wait until this participant has answered the ABORT. If its result is not GONE, another node had
                // already ended this attempt and unlocked the name. Since then, another request may have been committed
                // under the same name. So return GONE, which makes the coordinator try again.
                return onRelease == NONE ? NONE : Vote.GONE;
            }
        }
        for (byte decisive : new byte[] {Vote.NO, Vote.TOO_LARGE, Vote.OUT_OF_MEMORY, Vote.BUSY, Vote.GONE}) {
            for (int i = 0; i < partitions.length; i++) {
                if (ballot.vote(i) == decisive) {
                    return decisive;
                }
            }
        }
        return Vote.NOTHING;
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

    /**
     * Returns the results of a run of pipelined commands, by participant; empty if the results of a participant are
     * missing.
     */
    Optional<byte[][]> results() {
        return Arrays.stream(results).allMatch(Objects::nonNull) ? Optional.of(results) : Optional.empty();
    }

    /** Whether the result of a PREPARE is still expected. */
    boolean isPreparing() {
        for (byte op : opInFlight) {
            if (op == Op.PREPARE) {
                return true;
            }
        }
        return false;
    }

    /**
     * Called for a run of pipelined commands that cannot take effect. Returns, for each participant, the index of the
     * first command that the participant cannot execute now. For a participant that was asked and has not answered, the
     * index is 0.
     */
    int[] obstacles() {
        int[] found = firstBlockedCommand.clone();
        for (int i = 0; i < partitions.length; i++) {
            if (prepareSent[i] && ballot.isMissing(i)) {
                found[i] = 0;
            }
        }
        return found;
    }

    /** Returns why a participant could not be reached in time; empty if there was no such failure. */
    Optional<String> failure() {
        return failure;
    }

    /** Returns the first key that did not meet the client's condition; null if there is none. */
    byte[] refusedKey() {
        return refusedBy < 0 ? null : plan.key(partitions[refusedBy], refusedPart);
    }

    /** Returns the key that a participant has refused for its cas id. */
    Optional<TransactionPlan.Key> staleKey() {
        return plan.keys.stream()
                .filter(key -> refusedBy >= 0 && key.partition() == partitions[refusedBy])
                .skip(refusedPart)
                .findFirst()
                .filter(key -> key.neededCas() != 0);
    }

    /** Returns the partitions that have voted BUSY. */
    IntStream busy() {
        return IntStream.range(0, partitions.length)
                .filter(i -> ballot.vote(i) == Vote.BUSY)
                .map(i -> partitions[i]);
    }

    /** Returns whether any participant has locked its keys for this attempt. */
    boolean hasLocked() {
        return IntStream.range(0, partitions.length).anyMatch(i -> ballot.vote(i) == Vote.YES);
    }

    /**
     * Returns the keys in the partitions that have voted BUSY. A vote does not say which of the keys is locked. The name comes
     * last, because it is rarely locked, and only the first read of a batch is answered just when its key becomes free.
     */
    List<TransactionPlan.Key> busyKeys() {
        return plan.keys.stream()
                .filter(key -> ballot.vote(Arrays.binarySearch(partitions, key.partition())) == Vote.BUSY)
                .sorted(Comparator.comparing(key -> plan.name().equals(Optional.of(key))))
                .toList();
    }

    /**
     * Returns the partitions that were too slow for this attempt. Returns none if all partitions were slow, because asking
     * them in turn would then take nearly twice as long.
     */
    int[] late(long voteWaitNanos) {
        boolean wereAllSlow = firstVoteNanos >= voteWaitNanos && lastVoteNanos < MUCH_SLOWER * firstVoteNanos;
        return wereAllSlow ? new int[0] : late;
    }

    /** Returns the partitions that were asked and have not voted. */
    int[] missing() {
        int[] missing = new int[partitions.length];
        int count = 0;
        for (int i = 0; i < partitions.length; i++) {
            if (prepareSent[i] && ballot.isMissing(i)) {
                missing[count++] = partitions[i];
            }
        }
        return Arrays.copyOf(missing, count);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(id + " is " + told);
        for (int i = 0; i < partitions.length; i++) {
            text.append(", partition ").append(partitions[i]).append(" voted ").append(Vote.name(ballot.vote(i)));
            text.append(opInFlight[i] == NONE ? "" : " and is asked to " + Op.name(opInFlight[i]));
            text.append(finished[i] ? " and knows" : "");
        }
        return text + failure.map(why -> ", " + why).orElse("");
    }

    boolean isOfOnePartition() {
        return partitions.length == 1;
    }

    int[] partitions() {
        return partitions;
    }
}
