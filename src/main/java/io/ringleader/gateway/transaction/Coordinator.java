package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.GatewayLimits;
import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.gateway.transaction.TransactionPlan.Key;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.Ticker;
import io.ringleader.mark.Marks;
import io.ringleader.store.Ballot.Outcome;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Coordinates the transactions of this gateway's clients. The partitions that have some of the keys are the
 * <em>participants</em>. The coordinator usually sends a PREPARE to all participants at once. If all of them vote YES,
 * the transaction is committed: the client gets its reply, and the coordinator sends the outcome to the participants.
 * If another transaction holds a key, the coordinator tries again under a new number. The transactions
 * of one node avoid such conflicts by taking turns, see {@link KeyQueues}. For rivals at other nodes, see {@link Rivalry}.
 */
public final class Coordinator implements TransactionAttempt.Coordinator {
    /** Receives the outcome of a transaction, exactly once. */
    public interface Client {
        /**
         * @param verdict {@link Vote#YES}: the transaction is committed. {@link Vote#DONE}: an earlier request has
         *     committed it under the same name. NO, TOO_LARGE or OUT_OF_MEMORY: the transaction has changed nothing
         * @param refusedKey a key that did not meet the client's condition, if the verdict is NO. Otherwise it has no
         *     meaning
         */
        void onVerdict(byte verdict, byte[] refusedKey);

        /**
         * Called when the transaction has failed. If {@code uncertain} is true, the transaction may have been
         * committed, or may be committed later.
         */
        void onFailure(String reason, boolean uncertain);

        /** Returns whether no PREPARE may be sent or repeated any more. The outcome is sent in any case. */
        default boolean hasGivenUp() {
            return false;
        }
    }

    /**
     * Receives the outcome of a run: several commands of one client's pipeline that take effect together. Exactly one
     * of the methods is called, once.
     */
    public interface RunClient extends Client {
        /**
         * Called when the run has taken effect. {@code results} contains the results of each partition, in ascending
         * order of the partitions.
         */
        void onResults(byte[][] results);

        /**
         * Called when the run has had no effect, because some partitions could not execute all of their commands.
         *
         * @param first for each partition of the run, in ascending order of the partitions: the index of the first
         *     command that the partition could not execute. The index counts only the commands for this partition. If
         *     the partition could execute all its commands, the index is higher than the index of its last command
         */
        void onObstacles(int[] first);

        @Override
        default void onVerdict(byte verdict, byte[] refusedKey) {
            throw new IllegalStateException("A run has no verdict.");
        }
    }

    /**
     * @param timeoutNanos the time within which the client gets a reply, even if the reply is an error
     * @param voteWaitNanos how long the coordinator waits for the votes of silent participants before it releases the
     *     keys of the other participants
     * @param entryMaxBytes limit for the size of one transaction, so that it fits into one log entry even if all its
     *     keys are in one partition
     * @param memory for all unfinished transactions together
     */
    public record Settings(int self, long timeoutNanos, long voteWaitNanos, long entryMaxBytes, Budget.Size memory) {}

    public static final int UNFINISHED_MAX = 2_048;
    static final int HOLDERS = 1_000_000_000;

    private static final long TICK_NANOS = 10 * Clock.NANOS_PER_MILLI;
    private static final long LATE_TICK_NANOS = 5 * TICK_NANOS;
    private static final long LATER_NANOS = 50 * Clock.NANOS_PER_MILLI;
    private static final long IDLE_NANOS = 1_000 * Clock.NANOS_PER_MILLI;
    private static final long FORGET_BYTES = 64;
    /** How much memory a transaction takes in addition to its parts. */
    private static final long OWN_BYTES = 1 << 10;

    /** After a streak, the keys stay free for one round trip and this time, because rivals pause between attempts. */
    private static final long RETRY_NANOS = 3 * Clock.NANOS_PER_MILLI;

    /** After a transaction has insisted, this gateway expects many rivals for 1 / CROWDED_SHARE of the timeout. */
    private static final int CROWDED_SHARE = 5;
    /** An attempt asks a busy participant again only within 1 / KEEPING_SHARE of the timeout. */
    private static final int KEEPING_SHARE = 5;

    /** The search for an older rival looks at this many transactions, to save processor time. */
    private static final int OLDER_RIVALS_MAX = 16;

    /** A transaction stays in the {@link KeyQueues} for at most 1 / QUEUING_SHARE of its time. */
    private static final int QUEUING_SHARE = 4;

    /** A transaction of a client, from its first attempt to the reply to the client. */
    private final class Transaction implements Budget.Waiter {
        final Budget.Claim claim = budget.claim(this);
        final TransactionPlan plan;
        final long beganNanos;
        /** Null once the client has its reply. */
        Client client;
        /** Whether the client had given up when it got its reply. A PREPARE may still be in flight then. */
        boolean wasGivenUp;

        /** Null until the transaction has its memory. */
        KeyQueues.Place place;

        final PrepareOrder order;
        final Rivalry rivalry;

        /** Null unless the transaction waits for reads. */
        Recheck recheck;

        long recheckUntilNanos;

        TransactionAttempt attempt;
        /** See {@link TransactionAttempt#loseInterest}. */
        boolean hasWithdrawn;
        /** How many attempts have not finished. They all refer to the plan. */
        int unfinishedAttempts;
        /**
         * Whether it is certain that no earlier request has committed the transaction. It is certain if the client has
         * given the transaction no name, or if the last attempt found that the name was not used yet.
         */
        boolean nameIsFree;

        Transaction(TransactionPlan plan, Client client, long nowNanos) {
            this.plan = plan;
            this.client = client;
            order = new PrepareOrder(plan);
            rivalry = new Rivalry(nowNanos, settings.timeoutNanos);
            beganNanos = nowNanos;
            nameIsFree = plan.nameIn() == TransactionPlan.NO_NAME;
        }

        @Override
        public void onGranted() {
            if (client != null) {
                List<Key> doubted = queues.doubted(plan);
                place = queues.join(plan, plan.isRun() ? () -> attempt(this) : () -> attemptUnlessStale(this, doubted));
                leaveQueuesIfStuck(clock.monotonicNanos());
                place.beginIfDue();
            }
        }

        /**
         * Suppose a partition of this transaction has no quorum: later transactions that only share a key with this
         * transaction must not wait for that partition.
         */
        void leaveQueuesIfStuck(long nowNanos) {
            boolean isSlow = nowNanos - beganNanos >= settings.timeoutNanos / QUEUING_SHARE;
            if (place != null && (isSlow || Arrays.stream(plan.partitions()).anyMatch(router.status::isSilent))) {
                place.leave();
            }
        }

        @Override
        public void onOverdue() {
            fail(this, busy(plan), false);
        }

        void releaseIfOver() {
            if (client == null && unfinishedAttempts == 0) {
                claim.release();
            }
        }

        boolean isDead() {
            return attempt == null || attempt.outcome() == Outcome.DEAD;
        }

        /** An attempt that is still in flight when the time is up would have an unknown outcome. */
        boolean isNearlyLate() {
            return isLate(clock.monotonicNanos() + settings.timeoutNanos / 10);
        }

        boolean isLate(long nowNanos) {
            return nowNanos - beganNanos >= settings.timeoutNanos;
        }
    }

    private final Settings settings;
    private final Loop loop;
    private final Clock clock;
    private final RandomGenerator random;
    private final Router router;
    private final long voteWaitMaxNanos;

    private final Set<Transaction> transactions = new LinkedHashSet<>();
    /** By number: the attempts that are not finished. An attempt is finished when all participants know its outcome. */
    private final TreeMap<Long, TransactionAttempt> unfinished = new TreeMap<>();
    /**
     * By partition: the numbers of the {@link #unfinished} attempts in which the partition takes part. The partition
     * may forget all transactions with numbers below these. Suppose partition 1 has no majority, so its attempts stay
     * unfinished: the other partitions still forget the transactions that do not need partition 1.
     */
    private final List<TreeSet<Long>> unfinishedIn;
    /** Partitions that still remember finished transactions of this gateway. */
    private final SortedSet<Integer> remembering = new TreeSet<>();

    private final KeyQueues queues = new KeyQueues();
    private long lastNumber;
    public final Budget budget;
    /** The transactions of all unfinished attempts, by the number of the attempt. */
    private final Map<Long, Transaction> ofAttempts = new HashMap<>();
    /** By partition: the memory of all attempts whose outcome the partition does not know yet. */
    private final long[] waitingBytes;

    private final Ticker ticker;
    private long lastTickNanos;
    private long lastFinishedNanos;
    /** See {@link PrepareOrder#next}. */
    private long crowdedUntilNanos = Long.MIN_VALUE;

    private long done;
    private long refused;
    private long repeated;
    private long failed;
    private long runs;
    private long cutRuns;

    public static Coordinator of(
            GatewayLimits limits, int self, Loop loop, Clock clock, RandomGenerator random, Router router) {
        long timeoutMillis = limits.commandTimeoutMillis();
        // The coordinator waits for one election of a silent participant. But it must release the other keys before
        // plain commands for these keys fail, which they do after half of the timeout.
        long voteWaitMillis = Math.min(limits.electionMaxMillis(), timeoutMillis / 4);
        Settings settings = new Settings(
                self,
                timeoutMillis * Clock.NANOS_PER_MILLI,
                voteWaitMillis * Clock.NANOS_PER_MILLI,
                limits.sizes().batchMaxBytes(),
                limits.sizes().budgets().commits());
        RandomGenerator pauses = new SplittableRandom(random.nextLong());
        return new Coordinator(settings, loop, clock, pauses, router);
    }

    public Coordinator(Settings settings, Loop loop, Clock clock, RandomGenerator random, Router router) {
        this.settings = settings;
        this.loop = loop;
        this.clock = clock;
        this.random = random;
        this.router = router;
        voteWaitMaxNanos = ChannelIds.mayBeProxy(settings.self)
                ? LockTimes.proxyWithdraws(settings.timeoutNanos)
                : LockTimes.commandsFail(settings.timeoutNanos);
        budget = new Budget(settings.memory, loop, settings.timeoutNanos / 2).withStuckLanes(router.status::isSilent);
        waitingBytes = new long[router.partitions()];
        unfinishedIn =
                Stream.generate(TreeSet<Long>::new).limit(router.partitions()).toList();
        ticker = new Ticker(loop, TICK_NANOS, this::tick);
    }

    public void begin(TransactionPlan plan, Client client) {
        begin(plan, client, clock.monotonicNanos());
    }

    /** @param sinceNanos when the client began to wait for the outcome */
    public void begin(TransactionPlan plan, Client client, long sinceNanos) {
        if (TransactionAttempt.entryBytes(plan.bytes(), plan.partitions()) > settings.entryMaxBytes) {
            refused++;
            client.onVerdict(Vote.TOO_LARGE, null);
            return;
        }
        Transaction transaction = new Transaction(plan, client, sinceNanos);
        if (isFull()) {
            fail(transaction, busy(plan), false);
            return;
        }
        transactions.add(transaction);
        int lane = slowest(plan);
        if (transaction.claim.grow(plan.bytes() + OWN_BYTES, lane)) {
            transaction.onGranted();
        } else if (lane != Budget.ANY && router.status.isSilent(lane)) {
            transaction.onOverdue();
        }
        ticker.start();
    }

    private static String busy(TransactionPlan plan) {
        return "busy, too many transactions are under way in partitions " + Arrays.toString(plan.partitions());
    }

    /**
     * Returns the partition for which most unfinished transactions wait. It is the transaction's lane in the budget.
     */
    private int slowest(TransactionPlan plan) {
        int slowest = Budget.ANY;
        for (int partition : plan.partitions()) {
            slowest = slowest == Budget.ANY || waitingBytes[partition] > waitingBytes[slowest] ? partition : slowest;
        }
        return slowest;
    }

    /**
     * Returns whether a run of pipelined commands can begin now: there is room for it, and all its partitions answer.
     */
    public boolean admitsRun(TransactionPlan plan) {
        return !isFull()
                && haveRoom(plan, 2)
                && TransactionAttempt.entryBytes(plan.bytes(), plan.partitions()) <= settings.entryMaxBytes
                && Arrays.stream(plan.partitions()).noneMatch(router.status::isSilent);
    }

    /** Returns whether a transaction or run of this gateway is about to change the key. */
    public boolean isChanging(long keyHash) {
        return queues.has(keyHash);
    }

    private boolean isFull() {
        return transactions.size() >= Marks.size("transactions that are unfinished", 16, UNFINISHED_MAX);
    }

    /**
     * Returns whether the partitions of this transaction have room for it. With {@code times} = 1, a partition has room
     * if its unfinished transactions take less memory than is still free. With {@code times} = 2, they must take less
     * than half of the free memory. So even if several partitions do not answer, some memory is left for transactions
     * of the other partitions.
     */
    public boolean haveRoom(TransactionPlan plan, int times) {
        long freeBytes = budget.waiters() > 0 ? 0 : budget.freeBytes() - plan.bytes();
        return Arrays.stream(plan.partitions()).allMatch(partition -> times * waitingBytes[partition] < freeBytes);
    }

    private void attempt(Transaction transaction) {
        if (transaction.client == null) {
            return;
        }
        require(transaction.attempt == null, "a transaction has one open attempt at a time");
        expect(transaction.claim.bytes() > 0, "a transaction begins only when it has its memory");
        TransactionId id = new TransactionId(settings.self, router.incarnation.current(), ++lastNumber);
        long takenBytes = transaction.plan.bytes() + OWN_BYTES;
        long nowNanos = clock.monotonicNanos();
        List<int[]> order = transaction.order.next(
                router.status::isSilent, nowNanos < crowdedUntilNanos, transaction.rivalry.mayTimeOut(nowNanos));
        transaction.attempt = new TransactionAttempt(
                id, transaction.plan, takenBytes, order, this, () -> conclude(transaction, id), nowNanos);
        unfinished.put(id.number(), transaction.attempt);
        for (int partition : transaction.attempt.partitions()) {
            unfinishedIn.get(partition).add(id.number());
        }
        ofAttempts.put(id.number(), transaction);
        transaction.unfinishedAttempts++;
        transaction.attempt.begin();
    }

    // ---- from attempts

    @Override
    public Router router() {
        return router;
    }

    @Override
    public long nowNanos() {
        return clock.monotonicNanos();
    }

    @Override
    public long oldest(int partition) {
        return unfinishedIn.get(partition).first();
    }

    @Override
    public boolean isGivenUp(TransactionAttempt attempt) {
        Transaction transaction = ofAttempts.get(attempt.id.number());
        return transaction.client == null ? transaction.wasGivenUp : transaction.client.hasGivenUp();
    }

    /** A slow attempt keeps no locks. Leaders may have aborted it, and then each further PREPARE gets the vote BUSY. */
    @Override
    public boolean mayKeepLocks(TransactionAttempt attempt) {
        Transaction transaction = ofAttempts.get(attempt.id.number());
        long nowNanos = clock.monotonicNanos();
        return transaction.client != null
                && transaction.rivalry.hasLost()
                && transaction.rivalry.isOld(nowNanos)
                && nowNanos - attempt.beganNanos < settings.timeoutNanos / KEEPING_SHARE
                && !transaction.isNearlyLate();
    }

    @Override
    public int lockWaitMillis() {
        return (int) (LockTimes.commandsFail(settings.timeoutNanos) / Clock.NANOS_PER_MILLI);
    }

    @Override
    public void later(Runnable task) {
        loop.schedule(LATER_NANOS, task);
    }

    void after(long nanos, Runnable task) {
        loop.schedule(nanos, task);
    }

    public void soon(Runnable task) {
        loop.schedule(Clock.NANOS_PER_MILLI, task);
    }

    @Override
    public void onWaiting(TransactionAttempt attempt, int partition, boolean waits) {
        waitingBytes[partition] += waits ? attempt.bytes : -attempt.bytes;
        expect(waitingBytes[partition] >= 0, "a partition stops waiting once for each attempt");
    }

    @Override
    public void onFinished(TransactionAttempt attempt) {
        require(unfinished.get(attempt.id.number()) == attempt, "an attempt finishes once");
        unfinished.remove(attempt.id.number());
        Transaction transaction = ofAttempts.remove(attempt.id.number());
        transaction.unfinishedAttempts--;
        transaction.releaseIfOver();
        lastFinishedNanos = clock.monotonicNanos();
        for (int partition : attempt.partitions()) {
            unfinishedIn.get(partition).remove(attempt.id.number());
            if (!attempt.isOfOnePartition()) {
                remembering.add(partition);
            }
        }
    }

    private void conclude(Transaction transaction, TransactionId id) {
        TransactionAttempt attempt = transaction.attempt;
        if (transaction.client == null || attempt == null || !attempt.id.equals(id)) {
            return; // the client has its reply, or this vote belongs to an earlier attempt
        }
        if (transaction.plan.isRun()) {
            concludeRun(transaction, false);
            return;
        }
        transaction.nameIsFree = attempt.hasFoundNameFree();
        if (attempt.isOfOnePartition() && attempt.failure().isPresent()) {
            fail(transaction, attempt.failure().get(), attempt.isUncertain());
            return;
        }
        byte verdict = attempt.verdict();
        require((verdict == Vote.YES) == (attempt.outcome() == Outcome.COMMITTED), "only a commit is a success");
        switch (verdict) {
            case Vote.YES, Vote.DONE -> {
                done += verdict == Vote.YES ? 1 : 0;
                repeated += verdict == Vote.DONE ? 1 : 0;
                answer(transaction, client -> client.onVerdict(verdict, null));
            }
            case Vote.NO, Vote.TOO_LARGE, Vote.OUT_OF_MEMORY -> {
                refused++;
                answer(transaction, client -> client.onVerdict(verdict, attempt.refusedKey()));
            }
            case Vote.BUSY, Vote.GONE, Vote.NOTHING -> {
                // If the time is up, expire() answers the client instead. It reports an unknown outcome if a partition
                // may have committed the transaction and forgotten it by now.
                if (!transaction.isLate(clock.monotonicNanos())) {
                    // A named transaction can be tried again even if other nodes have committed it, because the next
                    // attempt finds the name and changes nothing.
                    boolean mayBeDone = attempt.isUncertain() && transaction.plan.nameIn() == TransactionPlan.NO_NAME;
                    if (attempt.failure().isPresent()) {
                        fail(transaction, attempt.failure().get(), mayBeDone);
                    } else if (attempt.missing().length > 0) {
                        // Try again only after all participants have answered. If one of them is silent, a new attempt
                        // would only send it another request.
                        return;
                    } else if (mayBeDone) {
                        fail(transaction, "other nodes have ended the transaction", true);
                    } else {
                        tryAgain(transaction);
                    }
                }
            }
            default -> {}
        }
    }

    /** @param isOverdue whether the coordinator has stopped waiting for participants that have not answered */
    private void concludeRun(Transaction transaction, boolean isOverdue) {
        TransactionAttempt attempt = transaction.attempt;
        if (attempt.isOfOnePartition() && attempt.failure().isPresent()) {
            fail(transaction, attempt.failure().get(), attempt.isUncertain());
        } else if (attempt.outcome() == Outcome.COMMITTED) {
            if (attempt.results().isPresent()) {
                runs++;
                answer(
                        transaction,
                        client ->
                                ((RunClient) client).onResults(attempt.results().get()));
            } else if (!attempt.isPreparing()) {
                // The reply of a participant was lost, and with it the results of its commands. The coordinator tried
                // to withdraw the run, but another node had already asked for the outcome. So the run is committed, but
                // some results are missing.
                fail(transaction, "the answer of a partition was lost", true);
            }
        } else if (attempt.outcome() == Outcome.DEAD && (isOverdue || attempt.missing().length == 0)) {
            if (attempt.isUncertain()) {
                fail(transaction, "a partition did not answer in time", true);
            } else if (transaction.isLate(clock.monotonicNanos())) {
                fail(
                        transaction,
                        "partitions " + Arrays.toString(attempt.missing()) + " did not answer in time",
                        false);
            } else {
                cutRuns++;
                answer(transaction, client -> ((RunClient) client).onObstacles(attempt.obstacles()));
            }
        }
    }

    private void attemptUnlessStale(Transaction transaction, List<Key> doubted) {
        recheck(transaction, doubted, reads -> reads.begin(key -> false), () -> attemptIfInTime(transaction));
    }

    /** Begins another attempt after a short pause, and perhaps after a {@link Recheck}. */
    private void tryAgain(Transaction transaction) {
        TransactionAttempt dead = transaction.attempt;
        require(dead.outcome() == Outcome.DEAD, "only a dead attempt is repeated");
        long nowNanos = clock.monotonicNanos();
        Rivalry rivalry = transaction.rivalry;
        rivalry.onLost(dead.beganNanos, nowNanos);
        // The next PREPARE of a slow partition waits behind an ABORT, and a proxy may not keep other locks for that
        // long.
        boolean isProxy = ChannelIds.mayBeProxy(settings.self);
        boolean wasTooSlow = isProxy || nowNanos - dead.beganNanos >= voteWaitMaxNanos;
        transaction.order.onDead(dead, wasTooSlow, settings.voteWaitNanos);
        transaction.attempt = null;
        transaction.place.onBusy();
        List<Key> stale = dead.staleKey().stream().toList();
        if (!stale.isEmpty()) {
            // The attempt could not hold its name until the vote NO, for example because that vote was slow.
            recheck(transaction, stale, Recheck::beginAfterRefusal, () -> pause(transaction, List.of()));
        } else if (rivalry.insists()) {
            crowdedUntilNanos = nowNanos + settings.timeoutNanos / CROWDED_SHARE;
            loop.schedule(rivalry.shiftNanos(random), () -> insist(transaction, dead.busyKeys()));
        } else if (dead.isOfOnePartition()) {
            pause(transaction, List.of()); // its attempts lock nothing
        } else {
            pause(
                    transaction,
                    dead.busyKeys().stream().filter(transaction.plan::updates).toList());
        }
    }

    /** The reads end when the keys become free, so the pauses of all insisting rivals begin at the same moment. */
    private void insist(Transaction transaction, List<Key> keys) {
        boolean isFirst = !hasOlderRivalHere(transaction);
        Predicate<Key> reserves = key ->
                isFirst && (transaction.rivalry.reservesChecks() || transaction.plan.changed.contains(key.hash()));
        recheck(transaction, keys, reads -> reads.begin(reserves), () -> pause(transaction, List.of()));
    }

    /** @param doubted the keys to read between the pause and the next attempt */
    private void pause(Transaction transaction, List<Key> doubted) {
        long pauseNanos = transaction.rivalry.pauseNanos(clock.monotonicNanos(), transaction.place.isAwaited(), random);
        loop.schedule(pauseNanos, () -> attemptUnlessStale(transaction, doubted));
    }

    /** If so, the transaction must not reserve its keys, because that would also keep the older transaction out. */
    private boolean hasOlderRivalHere(Transaction transaction) {
        return transactions.stream()
                .limit(OLDER_RIVALS_MAX)
                .takeWhile(each -> each != transaction)
                .anyMatch(each -> !Collections.disjoint(each.plan.changed, transaction.plan.changed));
    }

    /** Reads the keys, and refuses the transaction if a rival has changed a version that it needs. */
    private void recheck(Transaction transaction, List<Key> keys, Consumer<Recheck> begin, Runnable otherwise) {
        if (keys.isEmpty() || transaction.client == null) {
            otherwise.run();
            return;
        }
        transaction.recheckUntilNanos = clock.monotonicNanos() + transaction.rivalry.recheckMaxNanos();
        transaction.recheck = new Recheck(router, budget, transaction.plan, keys, finding -> {
            transaction.recheck = null;
            if (finding.stale().isPresent()) {
                require(transaction.attempt == null, "a read refuses only a transaction without an open attempt");
                Marks.reached("a read refuses a transaction");
                refused++;
                byte[] key = transaction.plan.bytesOf(finding.stale().get());
                answer(transaction, client -> client.onVerdict(Vote.NO, key));
            } else if (transaction.client != null) {
                transaction.rivalry.onFound(finding);
                otherwise.run();
            }
        });
        begin.accept(transaction.recheck);
    }

    /** Begins an attempt, unless the time is nearly up, for example because of a SIGSTOP. */
    private void attemptIfInTime(Transaction transaction) {
        if (!transaction.isNearlyLate()) {
            attempt(transaction);
        }
    }

    private void answer(Transaction transaction, Consumer<Client> how) {
        require(transaction.client != null, "a transaction is answered once");
        Client client = transaction.client;
        transaction.wasGivenUp = client.hasGivenUp();
        transaction.client = null;
        transactions.remove(transaction);
        if (transaction.recheck != null) {
            transaction.recheck.stopWaiting();
        }
        transaction.releaseIfOver();
        if (transaction.place != null) {
            passKeysOn(transaction.place, transaction.attempt);
        }
        how.accept(client);
    }

    /**
     * Begins the next transactions for the same keys. Their PREPAREs follow directly behind the outcome of this attempt,
     * so they find the keys free. After a streak, first leaves the keys free for as long as another node needs for a try.
     */
    private void passKeysOn(KeyQueues.Place place, TransactionAttempt attempt) {
        long nowNanos = clock.monotonicNanos();
        boolean hasStreakEnded =
                attempt != null && attempt.outcome() == Outcome.COMMITTED && place.onCommitted(nowNanos);
        if (hasStreakEnded) {
            Marks.reached("a node leaves a contended key to other nodes");
            loop.schedule(nowNanos - attempt.beganNanos + RETRY_NANOS, place::leave);
        } else {
            if (attempt != null && place.isAwaited()) {
                Arrays.stream(attempt.partitions()).forEach(router::endTransactionBatch);
            }
            place.leave();
        }
    }

    /**
     * Answers the client with an error. If the transaction has a name, the client may have sent the same transaction
     * before, perhaps to another node. The earlier request may have been committed, or may be committed later. So the
     * outcome is unknown, unless the last attempt found that the name was not used yet. Even then, the earlier request
     * may still be committed later, for example if its node is paused now.
     */
    private void fail(Transaction transaction, String reason, boolean uncertain) {
        failed++;
        boolean unknown = uncertain || !transaction.nameIsFree;
        require(unknown || transaction.isDead(), "a transaction that is reported as not applied never commits");
        String outcome = unknown ? "outcome unknown, it may have been applied or be applied yet: " : "not applied: ";
        answer(transaction, client -> client.onFailure(outcome + reason, unknown));
    }

    // ---- time

    private boolean tick() {
        audit(this::areAttemptsIndexed, "each partition knows exactly its unfinished attempts");
        audit(() -> ofAttempts.values().stream().allMatch(each -> each.claim.bytes() > 0), "attempts keep a claim");
        audit(queues::areCounted, "the counters of the queues equal a recount");
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - lastTickNanos > LATE_TICK_NANOS) {
            soon(this::withdrawOverdueVotes); // after a pause of this process, the missing votes may wait in a socket
        } else {
            withdrawOverdueVotes();
        }
        lastTickNanos = nowNanos;
        for (Transaction transaction : List.copyOf(transactions)) {
            transaction.leaveQueuesIfStuck(nowNanos);
            if (transaction.recheck != null && nowNanos - transaction.recheckUntilNanos >= 0) {
                transaction.recheck.stopWaiting();
            }
            boolean isRunning = transaction.plan.isRun() && transaction.attempt != null;
            if (isRunning && nowNanos - transaction.beganNanos >= 2 * settings.voteWaitNanos) {
                concludeRun(transaction, true);
            }
            if (transaction.client != null && transaction.isLate(nowNanos)) {
                expire(transaction);
            }
        }
        if (isIdle() && nowNanos - lastFinishedNanos >= IDLE_NANOS) {
            forget();
        }
        return !isIdle() || !remembering.isEmpty();
    }

    private void withdrawOverdueVotes() {
        long nowNanos = clock.monotonicNanos();
        for (TransactionAttempt attempt : List.copyOf(unfinished.values())) {
            Transaction transaction = ofAttempts.get(attempt.id.number());
            if (transaction != null
                    && attempt.loseInterest(
                            nowNanos, settings.voteWaitNanos, voteWaitMaxNanos, transaction.hasWithdrawn)) {
                transaction.hasWithdrawn = true;
            }
        }
    }

    private boolean areAttemptsIndexed() {
        int parts = 0;
        for (TransactionAttempt attempt : unfinished.values()) {
            for (int partition : attempt.partitions()) {
                if (!unfinishedIn.get(partition).contains(attempt.id.number())) {
                    return false;
                }
                parts++;
            }
        }
        return parts == unfinishedIn.stream().mapToInt(Set::size).sum();
    }

    private void expire(Transaction transaction) {
        TransactionAttempt attempt = transaction.attempt;
        if (attempt != null) {
            attempt.giveUp();
        }
        if (transaction.client == null) {
            return;
        }
        boolean dead = attempt == null || (attempt.outcome() == Outcome.DEAD && !attempt.isUncertain());
        if (!dead) {
            String why = attempt.failure().orElse("a participant did not answer in time");
            fail(transaction, why, true);
        } else if (attempt != null && hasWaitedForVotes(transaction)) {
            fail(transaction, "partitions " + Arrays.toString(attempt.missing()) + " did not answer in time", false);
        } else if (attempt != null && attempt.failure().isPresent()) {
            fail(transaction, attempt.failure().get(), false);
        } else {
            fail(transaction, transaction.rivalry.reason(), false);
        }
    }

    /** After a series of losses, the last attempt may simply have begun too late for its votes. */
    private boolean hasWaitedForVotes(Transaction transaction) {
        return Arrays.stream(transaction.attempt.missing())
                .anyMatch(partition -> !transaction.rivalry.insists() || router.status.isSilent(partition));
    }

    /**
     * Tells the partitions to forget the finished transactions of this gateway. Called when no transaction is under
     * way, so no node will ask for an outcome any more.
     */
    private void forget() {
        require(ofAttempts.isEmpty(), "partitions forget only finished transactions");
        expect(Arrays.stream(waitingBytes).allMatch(bytes -> bytes == 0), "no partition waits for a finished attempt");
        TransactionId last = new TransactionId(settings.self, router.incarnation.current(), Math.max(1, lastNumber));
        for (int partition : remembering) {
            router.askTransaction(
                    partition,
                    out -> TransactionCommands.forget(out, last, true),
                    FORGET_BYTES,
                    0,
                    ResultHandler.IGNORE,
                    0);
        }
        remembering.clear();
    }

    // ---- for holds, the resolver and statistics

    /**
     * Returns a random number for a {@linkplain TransactionHolds hold}, which prevents new transactions. Backups choose
     * lower numbers for their holds, so this number never belongs to a backup.
     */
    int newHolder() {
        return HOLDERS + random.nextInt(HOLDERS);
    }

    long timeoutNanos() {
        return settings.timeoutNanos;
    }

    public int self() {
        return settings.self;
    }

    /** Whether this process coordinates the transaction and has not finished it yet. */
    public boolean coordinates(TransactionId id) {
        return isMine(id) && unfinished.containsKey(id.number());
    }

    /** Whether this process has begun the transaction under its present incarnation. */
    public boolean isMine(TransactionId id) {
        return id.node() == settings.self && id.incarnation() == router.incarnation.current();
    }

    /** Whether all transactions of this process have ended, and all their participants know the outcome. */
    public boolean isIdle() {
        return unfinished.isEmpty() && transactions.isEmpty();
    }

    public void report(BiConsumer<String, Long> stat) {
        stat.accept("under_way", (long) transactions.size());
        stat.accept("unfinished", (long) unfinished.size());
        stat.accept(
                "bytes",
                unfinished.values().stream()
                        .mapToLong(attempt -> attempt.bytes - OWN_BYTES)
                        .sum());
        stat.accept("committed", done);
        stat.accept("repeated", repeated);
        stat.accept("refused", refused);
        stat.accept("failed", failed);
        stat.accept("attempts", lastNumber);
        stat.accept("runs", runs);
        stat.accept("runs_cut", cutRuns);
    }

    /** Describes the unfinished transactions, for tests; empty if there are none. */
    public String unfinished() {
        return isIdle()
                ? ""
                : " " + transactions.size() + " transactions wait, and these are unfinished: " + unfinished.values()
                        + ";";
    }
}
