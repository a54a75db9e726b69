package io.ringleader.node.link;

import io.ringleader.config.ClusterConfig;
import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.node.BatchRequest;
import io.ringleader.node.Environment;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.node.routing.ResultHandler;
import io.ringleader.node.routing.Router;
import io.ringleader.node.transaction.TransactionHolds;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.ProxyState;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;

/**
 * Limits the heap of the {@link ProxyState} of all partitions of this node. Above the limit, leaders cut the batches of proxies
 * before the first command that would leave much behind. Even an empty batch frees the last results of its channel, and the
 * proxy sends the remaining commands again.
 *
 * <p>A proxy that has vanished frees nothing. So the store loop also sweeps for all that is older than the command timeout.
 */
public final class ProxyLeftovers {

    /** Above the limit, this class measures at this interval. Otherwise each batch of a proxy causes a measurement. */
    private static final long FULL_NANOS = 5 * Clock.NANOS_PER_MILLI;

    /** Above the limit, a batch has at most this many commands. */
    private static final int SMALL_COMMANDS_MAX = 4;

    private static final int COMMAND_BYTES = 64;

    /** No router uses this id, so a proxy ignores the result. */
    private static final long NO_REQUEST = -1;

    private record Found(int partition, ProxyState.NextBatch batch) {}

    private final Environment env;
    private final StoreHost stores;
    private final RaftHost replicas;
    private final Router router;
    private final IntPredicate isOfNode;
    private final long limitBytes;
    private final long timeoutMillis;

    /** What the last sweep has found; null until the sweeps begin. Only the store loop uses it. */
    private Set<Found> found;

    private volatile boolean isFull;
    private volatile boolean isMeasuring;

    public ProxyLeftovers(
            ClusterConfig config,
            Environment env,
            StoreHost stores,
            RaftHost replicas,
            Router router,
            IntPredicate isOfNode) {
        this.env = env;
        this.stores = stores;
        this.replicas = replicas;
        this.router = router;
        this.isOfNode = isOfNode;
        limitBytes = config.limits().proxyStateMaxBytes();
        timeoutMillis = config.timeouts().commandTimeoutMillis();
    }

    /** Returns the batch that a leader proposes in place of this batch. Called on the raft loop. */
    public Optional<BatchRequest> limit(BatchRequest write) {
        int sender = ChannelIds.nodeOf(write.channelId());
        if (!ChannelIds.mayBeProxy(sender) || isOfNode.test(sender)) {
            return Optional.of(write);
        }
        measureSoon();
        return Optional.of(isFull ? withSmallCommands(write) : write);
    }

    private static BatchRequest withSmallCommands(BatchRequest write) {
        int end = CommandBatch.HEADER_BYTES;
        CommandReader command = new CommandReader().reset(write.bytes(), end, write.bytes().length - end);
        int count = 0;
        for (; count < SMALL_COMMANDS_MAX && command.next() && !leavesMuch(command); count++) {
            end = command.position();
        }
        return write.cutAfter(count, end);
    }

    private static boolean leavesMuch(CommandReader command) {
        return switch (command.op()) {
            case Op.PREPARE, Op.RUN, Op.FETCH -> true;
            case Op.HOLD -> command.exptime() > 0;
            default -> BatchCheck.returnsValue(command);
        };
    }

    /** The first call also begins the sweeps. */
    public void measureSoon() {
        if (!isMeasuring) {
            isMeasuring = true;
            env.storeLoop().execute(this::measure);
        }
    }

    private long sum(ToLongFunction<ProxyState> size) {
        long bytes = 0;
        for (PartitionStore store : stores.stores()) {
            bytes += size.applyAsLong(store.memory().ofProxies());
        }
        return bytes;
    }

    private void measure() {
        long bytes = sum(ProxyState::bytes);
        isFull = bytes > limitBytes;
        isMeasuring = isFull;
        if (isFull) {
            env.storeLoop().schedule(FULL_NANOS, this::measure);
        }
        if (found == null) {
            found = Set.of();
            sweep();
        }
    }

    private void sweep() {
        // Forgetting a refusal ends its proxy, which may be healthy. So this happens only if it frees much room.
        boolean mustForget = isFull && sum(ProxyState::transactionBytes) > limitBytes / 2;
        Set<Found> now = new LinkedHashSet<>();
        for (PartitionStore store : stores.stores()) {
            int partition = store.partition();
            long oldMillis = stores.times.millis(partition) - timeoutMillis;
            ProxyState state = store.memory().ofProxies();
            state.freeingBatches().forEach(batch -> now.add(new Found(partition, batch)));
            state.holdersExpiredAt(oldMillis).stream()
                    .filter(holder -> TransactionHolds.isOfSession(holder, 0)) // a backup releases its own hold
                    .forEach(holder -> askIfLeading(partition, out -> TransactionCommands.hold(out, holder, 0)));
            if (mustForget) {
                state.afterRefusals(oldMillis).forEach(next -> forgetRefusals(partition, state, next));
            }
        }
        now.stream().filter(found::contains).forEach(this::proposeIfLeading);
        found = now;
        env.storeLoop().schedule(timeoutMillis * Clock.NANOS_PER_MILLI, this::sweep);
    }

    /** A refusal must stay as long as its PREPARE may arrive. So one sweep fences off the proxy, and the next sweep forgets. */
    private void forgetRefusals(int partition, ProxyState state, TransactionId next) {
        if (isOfNode.test(next.node())) {
            return;
        }
        if (state.hasSeen(next)) {
            askIfLeading(partition, out -> TransactionCommands.forget(out, next, true));
        } else {
            proposeIfLeading(new Found(
                    partition,
                    new ProxyState.NextBatch(ChannelIds.number(next.node(), true, 0), next.incarnation(), 0)));
        }
    }

    private void proposeIfLeading(Found empty) {
        int proxy = ChannelIds.nodeOf(empty.batch.channelId());
        env.raftLoop().execute(() -> {
            PartitionGroup group = replicas.group(empty.partition);
            if (group != null && group.raft.isLeader() && !isOfNode.test(proxy)) {
                Marks.reached("a leader frees the results of a proxy");
                replicas.onRequest(new BatchRequest(proxy, NO_REQUEST, empty.partition, true, 0, empty.batch.encode()));
            }
        });
    }

    private void askIfLeading(int partition, Encodable command) {
        env.clientLoop().execute(() -> {
            if (router.leaders.isLeading(partition)) {
                router.askTransaction(partition, command, COMMAND_BYTES, 0, ResultHandler.IGNORE, 0);
            }
        });
    }
}
