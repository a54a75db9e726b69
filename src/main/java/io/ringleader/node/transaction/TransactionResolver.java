package io.ringleader.node.transaction;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.LockTimes;
import io.ringleader.gateway.routing.ClusterListener;
import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.gateway.transaction.Coordinator;
import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.Failure;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.transaction.Ballot;
import io.ringleader.store.transaction.Ballot.Outcome;
import io.ringleader.store.transaction.Unsettled;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Finds out the outcome of transactions whose coordinator has failed, and sends the outcome to all participants. Each
 * leader does this for the transactions that hold keys in its partitions. If several leaders do it for the same
 * transaction, they all find the same outcome.
 */
public final class TransactionResolver implements ClusterListener {
    private static final long ABOUT_BYTES = 64;
    private static final int UNDER_WAY_MAX = 1_024;

    /** The proxies that have a link to this node or to another node. */
    public interface Proxies {
        boolean isHeard(int id, long incarnation);
    }

    private final Router router;
    private final Coordinator coordinator;
    private final Clock clock;
    private final BooleanSupplier isStarved;

    private final long timeoutMillis;
    private final Map<TransactionId, Settlement> underWay = new HashMap<>();
    /** By node: the highest incarnation that this node knows. */
    private final Map<Integer, Long> incarnations = new HashMap<>();

    /** By partition: when this node first saw each of the {@linkplain Unsettled unsettled} transactions. */
    private final Map<Integer, Map<TransactionId, Long>> seenNanos = new HashMap<>();

    private Proxies proxies = (id, incarnation) -> false;
    private long settled;

    /** @param timeoutMillis every client gets its reply within this time */
    public TransactionResolver(
            Router router, Coordinator coordinator, Clock clock, BooleanSupplier isStarved, long timeoutMillis) {
        this.router = router;
        this.coordinator = coordinator;
        this.clock = clock;
        this.isStarved = isStarved;
        this.timeoutMillis = timeoutMillis;
    }

    /** Returns how many transactions a node ends at once. The others wait for the next report of the store. */
    public static int underWayMax() {
        return Marks.size("transactions that a leader ends at once", 1, UNDER_WAY_MAX);
    }

    /** Called before the loops run. */
    public void watch(Proxies linked) {
        proxies = linked;
    }

    @Override
    public void onIncarnation(int node, long incarnation) {
        incarnations.put(node, incarnation);
    }

    /**
     * Called regularly with the {@linkplain Unsettled unsettled} transactions of the partition. If this node leads the
     * partition, it ends the transactions whose coordinator seems to have failed.
     */
    public void onUnsettled(int partition, List<Unsettled> transactions) {
        Map<TransactionId, Long> before = seenNanos.getOrDefault(partition, Map.of());
        Map<TransactionId, Long> seen = new HashMap<>();
        transactions.forEach(each -> seen.put(each.id(), before.getOrDefault(each.id(), clock.monotonicNanos())));
        seenNanos.put(partition, seen);
        if (!router.leaders.isLeading(partition)) {
            return;
        }
        for (Unsettled each : transactions) {
            long ageMillis = (clock.monotonicNanos() - seen.get(each.id())) / Clock.NANOS_PER_MILLI;
            if (underWay.size() < underWayMax() && !underWay.containsKey(each.id()) && isDue(each, ageMillis)) {
                Marks.reached("a leader ends the transaction of another node");
                Settlement settlement = new Settlement(each, ageMillis >= 2 * timeoutMillis);
                underWay.put(each.id(), settlement);
                // A transaction that holds no keys here has already committed in this partition. So it commits in all
                // its partitions, and this node need not ask them for votes.
                settlement.sendToAll(each.holdsKeys() ? Op.SETTLE : Op.COMMIT);
            }
        }
    }

    private boolean isDue(Unsettled each, long ageMillis) {
        if (coordinator.coordinates(each.id())) {
            return false;
        }
        if (each.holdsKeys() && proxies.isHeard(each.id().node(), each.id().incarnation())) {
            return ageMillis >= LockTimes.leaderPins(timeoutMillis);
        }
        // If the transaction holds no keys, it is committed here, and only its record is left. Keep the record for a
        // while: the coordinator may only be slow, and it needs the records of the participants until its client has a
        // reply.
        boolean isAbandoned = isAbandoned(each.id(), ageMillis);
        return each.holdsKeys() ? isAbandoned || ageMillis >= timeoutMillis : ageMillis >= 2 * timeoutMillis;
    }

    /** Returns whether the process that has begun the transaction has probably ended, or cannot be reached. */
    private boolean isAbandoned(TransactionId id, long ageMillis) {
        if (id.node() == coordinator.self()) {
            // Returns true if an earlier process of this node has begun the transaction, or if this process has taken a
            // higher incarnation since it began the transaction.
            return !coordinator.isMine(id);
        }
        // A starved node often loses healthy gateways for a moment, so it waits as long as for a proxy that it hears.
        boolean trustsSilence = !isStarved.getAsBoolean() || ageMillis >= LockTimes.leaderPins(timeoutMillis);
        // Even a higher incarnation may have ended: a node can lose its power before it has announced that number.
        // Suppose the coordinator lives, and its announcement is only late. Then ending the transaction costs a retry,
        // but no result, because the votes decide.
        boolean isOfOtherProcess = incarnations.getOrDefault(id.node(), id.incarnation()) != id.incarnation();
        return isOfOtherProcess || (trustsSilence && !router.routes.reaches(id.node()));
    }

    /** Returns how many transactions of failed coordinators this process has ended. */
    public long settled() {
        return settled;
    }

    private final class Settlement implements ResultHandler {
        private final Unsettled transaction;
        /** Whether so much time has passed that no node will ask for the outcome any more. */
        private final boolean isForgettable;

        private final Ballot ballot;
        /** The operation that was last sent to the participants. */
        private byte told;

        private int missing;
        private boolean failed;

        Settlement(Unsettled transaction, boolean isForgettable) {
            this.transaction = transaction;
            this.isForgettable = isForgettable;
            ballot = new Ballot(transaction.participants().length);
        }

        void sendToAll(byte op) {
            boolean isCommitted = !transaction.holdsKeys() || ballot.outcome() == Outcome.COMMITTED;
            require(op != Op.COMMIT || isCommitted, "the resolver commits only with the votes of all");
            require(op != Op.ABORT || (ballot.outcome() == Outcome.DEAD && missing == 0), "an abort awaits all votes");
            require(op != Op.FORGET || (told == Op.COMMIT && !failed), "a commit is kept until all know it");
            told = op;
            missing = transaction.participants().length;
            for (int i = 0; i < transaction.participants().length; i++) {
                long slot = (long) op << Integer.SIZE | i;
                router.askTransaction(transaction.participants()[i], out -> write(op, out), ABOUT_BYTES, 0, this, slot);
            }
        }

        private void write(byte op, ByteWriter out) {
            if (op == Op.FORGET) {
                TransactionCommands.forget(out, transaction.id(), false);
            } else {
                TransactionCommands.about(out, op, transaction.id());
            }
        }

        @Override
        public void onResult(boolean write, long slot, byte[] results, int offset, int end) {
            if (slot >> Integer.SIZE != told) {
                return; // this answers an earlier operation, which is over
            }
            if (told == Op.SETTLE) {
                ResultReader result = ResultReader.first(results, offset, end);
                ballot.vote((int) slot, result.vote());
                if (ballot.outcome() == Outcome.COMMITTED) {
                    sendToAll(Op.COMMIT);
                    return;
                }
            }
            answered();
        }

        /**
         * Called when a participant could not be reached. If this participant still has a record of the transaction,
         * the leader of its partition will try again.
         */
        @Override
        public void onFailure(boolean write, long slot, Failure failure) {
            if (slot >> Integer.SIZE == told) {
                Marks.reached("ending the transaction of another node fails");
                failed = true;
                answered();
            }
        }

        private void answered() {
            missing--;
            expect(missing >= 0, "each participant answers the resolver once");
            if (missing > 0) {
                return;
            }
            // Abort only after the last answer. Suppose a participant has lost its YES in a recovery, and says NO:
            // another participant may have committed already.
            if (told == Op.SETTLE && ballot.outcome() == Outcome.DEAD) {
                sendToAll(Op.ABORT);
                return;
            }
            if (told == Op.COMMIT && !failed && isForgettable) {
                Marks.reached("a leader lets participants forget a transaction");
                sendToAll(Op.FORGET);
                return;
            }
            settled += failed || !transaction.holdsKeys() ? 0 : 1;
            underWay.remove(transaction.id());
        }
    }
}
