package io.ringleader.gateway.routing;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.gateway.routing.BatchSplitter.Command;
import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.store.command.ChannelIds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The commands of a {@link PartitionQueue} that have stepped aside, so that other clients need not wait for them. They are
 * sent in <em>deferred batches</em>, which all other batches may pass.
 *
 * <p>A partition stops a batch at a locked key. Then each client that uses this key moves here with all its commands, so
 * the client keeps its order. The same happens at a write that waits for evictions, and at a read that needs the log. No
 * command in this class has taken effect.
 *
 * <p>After a stop, the partition keeps new transactions away from the key until it gets the next batch of the same channel.
 * So that batch is a {@link Retry} of the commands for the key, and transactions cannot starve a write.
 */
final class DeferredCommands {
    /** How many deferred batches of writes may be in flight. The remaining channels stay free for other clients. */
    private static final int WRITE_BATCHES_MAX = 5;

    /**
     * How many stuck keys get a retry. All other stuck keys take turns in one more batch. The remaining batches serve the
     * users of hot keys.
     */
    private static final int STUCK_RETRIES_MAX = 2;

    /** The partition has stopped the last batch of this channel at this key. */
    private record Retry(int channel, long key, boolean wasStuck) {}

    final ContendedKeys keys = new ContendedKeys();
    private final PartitionQueue queue;
    private final List<Retry> retries = new ArrayList<>();

    /** The commands that are not in flight. The commands of each client are in their order. */
    private List<Command> waiting = new ArrayList<>();
    /** The clients of the waiting commands, and of the deferred batches in flight. */
    private Set<ResultHandler> clients = new HashSet<>();
    /** The clients with a waiting command that is older than half of the command timeout. */
    private final Set<ResultHandler> behind = new HashSet<>();
    /** False if {@link #takeNext} has searched all commands in vain, and another search would find nothing either. */
    private boolean hasChanged;
    /** The keys whose commands were pausing at the last search. */
    private Set<Long> pausedAtLastSearch = Set.of();

    DeferredCommands(PartitionQueue queue) {
        this.queue = queue;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns whether there is neither a command nor a key that may become too old. */
    boolean isIdle() {
        return waiting.isEmpty() && keys.isEmpty();
    }

    boolean hasClient(ResultHandler client) {
        return clients.contains(client);
    }

    /** Returns whether another command of this client would probably time out. */
    boolean isBehind(ResultHandler client) {
        return behind.contains(client);
    }

    // ---- commands step aside

    /**
     * Takes the clients out of the batch that have a deferred command already, or that use a contended key.
     *
     * @param earlier commands that have just left the batch, because the partition has refused them for now
     */
    void takeWaitingClients(Batch batch, List<Command> earlier) {
        earlier.forEach(each -> hasChanged |= clients.add(each.client()));
        if (clients.isEmpty() && keys.isEmpty()) {
            return;
        }
        Set<ResultHandler> taken =
                batch.aside.clientsOf(each -> hasClient(each.handler()) || keys.contains(each.keyHash()));
        List<Command> commands = new ArrayList<>(earlier);
        if (!taken.isEmpty()) {
            Marks.reached("a client steps aside");
            commands.addAll(batch.aside.takeCommands(each -> taken.contains(each.handler())));
            // Suppose thousands of clients arrive for a locked key: a search for each of them would take quadratic
            // time.
            hasChanged |= clients.addAll(taken) && commands.stream().anyMatch(each -> mayBeginBatch(each.keyHash()));
        }
        waiting.addAll(batch.aside.isDeferred ? 0 : waiting.size(), commands);
        commands.forEach(each -> each.client().onSteppedAside(queue.partition));
    }

    /** Called when the partition has stopped at the first unanswered command of the batch. */
    void onStopped(Batch rest, int answered, long nowNanos) {
        retries.add(new Retry(rest.channel, rest.keyHash(), keys.isStuck(rest.keyHash())));
        keys.onStopped(rest.keyHash(), rest.aside.isRetry && answered == 0, nowNanos);
        clients.add(rest.handler());
        queue.clearChannel(rest.channel);
        hasChanged = true;
    }

    /**
     * Called when a node has cut the batch, so the next key is probably free. Its client steps aside only if the client has just
     * had a turn. Otherwise all clients would wait for each value of a long {@code gat}.
     */
    void onCut(Batch rest) {
        if (rest.handler() == rest.lastServed) {
            hasChanged |= clients.add(rest.handler());
        }
        queue.clearChannel(rest.channel); // a node with a higher limit may have stopped at a lock
    }

    /** Puts the clients that use this key behind all other clients. */
    void letOthersPass(long key) {
        Set<ResultHandler> users = new HashSet<>();
        waiting.stream().filter(each -> each.keyHash() == key).forEach(each -> users.add(each.client()));
        List<Command> moved = remove(each -> users.contains(each.client()));
        waiting.addAll(moved);
    }

    /** Called when commands have left for good, or when a deferred batch has ended. */
    void recountClients() {
        clients = clientsInFlight();
        waiting.forEach(each -> clients.add(each.client()));
        behind.retainAll(clients);
        hasChanged = true;
    }

    /** Called regularly, because pauses end. Removes and returns the commands that have timed out. */
    List<Command> takeLate(long nowNanos, RouterSettings settings) {
        keys.forgetOld(nowNanos, settings);
        hasChanged = true;
        behind.clear();
        for (Command each : waiting) {
            if (nowNanos - each.askedNanos() >= settings.behindNanos()) {
                behind.add(each.client());
            }
        }
        if (behind.isEmpty()) {
            return List.of();
        }
        List<Command> late = remove(each -> nowNanos - each.askedNanos() >= settings.commandTimeoutNanos());
        if (!late.isEmpty()) {
            recountClients();
        }
        return late;
    }

    // ---- commands are sent again

    /** Removes and returns the next {@link Retry}; null if there is none. No other batch may take its channel before. */
    Batch takeRetry(Clock clock, RouterSettings settings) {
        while (!retries.isEmpty()) {
            Retry retry = retries.remove(0);
            Batch batch = retry(retry.key, clock.monotonicNanos(), settings);
            if (batch != null) {
                batch.aside.markRetry(retry.channel);
                return batch;
            } else if (retry.wasStuck) {
                letOthersPass(retry.key);
            }
        }
        return null;
    }

    /** Removes and returns another deferred batch; null if no command may be sent now. A channel must be free. */
    Batch takeNext(Clock clock, RouterSettings settings) {
        if (!hasChanged || waiting.isEmpty() || freeBatches() == 0) {
            return null;
        }
        Choice choice = new Choice(clock.monotonicNanos(), settings);
        if (stuckBatches(false) == 0) {
            choice.addClients(key -> keys.isStuck(key) && !isAwaited(key));
        }
        if (choice.isEmpty()) {
            choice.addClients(this::isProbablyFree);
        }
        hasChanged = !choice.isEmpty();
        pausedAtLastSearch = choice.pausedKeys;
        return choice.toBatch();
    }

    /** Returns false if {@link #takeNext} takes no command for this key until a batch or a pause ends. */
    private boolean mayBeginBatch(long key) {
        return !isAwaited(key) && !pausedAtLastSearch.contains(key) && (!keys.isStuck(key) || stuckBatches(false) == 0);
    }

    /**
     * Returns a batch that begins with the commands for the key; null if these commands have to wait. The last free batch
     * also takes other clients. Otherwise a few endless pipelines could keep all batches for themselves.
     */
    private Batch retry(long key, long nowNanos, RouterSettings settings) {
        boolean isStuck = keys.isStuck(key);
        if (freeBatches() == 0 || (isStuck && (isAwaited(key) || stuckBatches(true) >= STUCK_RETRIES_MAX))) {
            return null;
        }
        Choice choice = new Choice(nowNanos, settings);
        choice.add(each -> each.keyHash() == key);
        if (!choice.isEmpty()) {
            boolean takesOthers = !isStuck && (freeBatches() == 1 || choice.hasLargeWaiting());
            choice.addClients(other -> takesOthers && isProbablyFree(other));
        }
        return choice.toBatch();
    }

    private boolean isProbablyFree(long key) {
        return !keys.isStuck(key) && !isAwaited(key);
    }

    /** Returns whether a batch in flight waits for this key. Later commands for the key must not pass that batch. */
    private boolean isAwaited(long key) {
        for (Batch batch : queue.inFlight) {
            if (batch.aside.isDeferred && batch.keyHash() == key && (batch.aside.isRetry || keys.isStuck(key))) {
                return true;
            }
        }
        return false;
    }

    private int freeBatches() {
        int free = (queue.write ? WRITE_BATCHES_MAX : ChannelIds.CHANNELS) - countInFlight(batch -> true);
        expect(free >= 0, "deferred batches leave channels for other clients");
        return free;
    }

    private int stuckBatches(boolean areRetries) {
        return countInFlight(batch -> batch.aside.isRetry == areRetries && keys.isStuck(batch.keyHash()));
    }

    private int countInFlight(Predicate<Batch> counts) {
        int count = 0;
        for (Batch batch : queue.inFlight) {
            count += batch.aside.isDeferred && counts.test(batch) ? 1 : 0;
        }
        return count;
    }

    private Set<ResultHandler> clientsInFlight() {
        Set<ResultHandler> found = new HashSet<>();
        queue.inFlight.stream()
                .filter(batch -> batch.aside.isDeferred)
                .forEach(batch -> found.addAll(batch.waitingHandlers()));
        return found;
    }

    /** Tests each waiting command once, in order. */
    private List<Command> remove(Predicate<Command> isRemoved) {
        List<Command> removed = new ArrayList<>();
        List<Command> kept = new ArrayList<>();
        waiting.forEach(each -> (isRemoved.test(each) ? removed : kept).add(each));
        waiting = kept;
        return removed;
    }

    /** Chooses the commands of one deferred batch. */
    private final class Choice {
        private final long nowNanos;
        private final RouterSettings settings;
        private final List<Command> chosen = new ArrayList<>();
        private final Set<ResultHandler> chosenClients = new HashSet<>();
        private final Set<Long> pausedKeys = new HashSet<>();
        /** Replicas keep the results of each channel. So apart from stuck keys, only one batch may return large values. */
        private final boolean mustBeSmall;

        private long commandBytes = queue.headerBytes();
        private long resultBytes;
        private long valueBytes;

        Choice(long nowNanos, RouterSettings settings) {
            this.nowNanos = nowNanos;
            this.settings = settings;
            mustBeSmall = countInFlight(batch -> batch.aside.returnsLargeValues && !keys.isStuck(batch.keyHash())) > 0;
        }

        boolean isEmpty() {
            return chosen.isEmpty();
        }

        boolean hasLargeWaiting() {
            return waiting.stream().anyMatch(each -> valueBytesOf(each) >= settings.joiningMaxBytes());
        }

        /** Adds the commands of the chosen clients, and of the clients whose first command has such a key. */
        void addClients(LongPredicate isFirstKey) {
            add(each -> chosenClients.contains(each.client()) || isFirstKey.test(each.keyHash()));
        }

        /** Adds the wanted commands, but no command that would pass an earlier command of its client. */
        void add(Predicate<Command> isWanted) {
            Set<ResultHandler> blocked = clientsInFlight();
            remove(each -> {
                if (isEmpty() && nowNanos < each.pausedUntilNanos()) {
                    pausedKeys.add(each.keyHash()); // later commands for the key must not pass this command
                }
                if (blocked.contains(each.client()) || !isWanted.test(each) || !admits(each)) {
                    blocked.add(each.client());
                    return false;
                }
                chosen.add(each);
                chosenClients.add(each.client());
                commandBytes += each.bytes().length;
                resultBytes += each.resultBytes();
                valueBytes += valueBytesOf(each);
                return true;
            });
        }

        /** A batch fails as a whole when its oldest command times out, so its commands must have about the same age. */
        private boolean admits(Command next) {
            long commands = commandBytes + next.bytes().length;
            long results = resultBytes + next.resultBytes();
            if (pausedKeys.contains(next.keyHash())
                    || (mustBeSmall && valueBytes + valueBytesOf(next) >= settings.joiningMaxBytes())) {
                return false;
            }
            return isEmpty()
                    || (PartitionQueue.fits(chosen.size() + 1, commands, results, settings)
                            && Math.abs(next.askedNanos() - chosen.get(0).askedNanos())
                                    < settings.commandTimeoutNanos() / 4);
        }

        private long valueBytesOf(Command command) {
            return command.resultBytes() - queue.mostResultBytes(command.bytes().length, 0);
        }

        /** Returns null if no command was chosen. */
        Batch toBatch() {
            if (isEmpty()) {
                return null;
            }
            Batch batch = BatchSplitter.batchOf(queue, chosen, settings);
            batch.aside.markDeferred(valueBytes >= settings.joiningMaxBytes());
            batch.useChannel(queue.freeChannel());
            return batch;
        }
    }
}
