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
import io.ringleader.store.command.TransactionCommands;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Limits the heap of the {@link ProxyState} of all partitions of this node. Above the limit, leaders propose the batches of
 * proxies without their commands. Such a batch frees the last results of its channel, and the proxy sends the commands again.
 *
 * <p>A proxy that has vanished frees nothing. So leaders also free all results that are older than the command timeout.
 */
public final class ProxyLeftovers {

    /** Above the limit, this class measures at this interval. Otherwise it measures after batches of proxies. */
    private static final long FULL_NANOS = 5 * Clock.NANOS_PER_MILLI;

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
    public BatchRequest limit(BatchRequest write) {
        int sender = ChannelIds.nodeOf(write.channelId());
        if (!ChannelIds.mayBeProxy(sender) || isOfNode.test(sender)) {
            return write;
        }
        measureSoon();
        return isFull ? write.cutAfter(0, CommandBatch.HEADER_BYTES) : write;
    }

    /** The first call also begins the sweeps. */
    public void measureSoon() {
        if (!isMeasuring) {
            isMeasuring = true;
            env.storeLoop().execute(this::measure);
        }
    }

    private void measure() {
        long bytes = 0;
        for (PartitionStore store : stores.stores()) {
            bytes += store.memory().ofProxies().bytes();
        }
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
        Set<Found> now = new LinkedHashSet<>();
        for (PartitionStore store : stores.stores()) {
            int partition = store.partition();
            ProxyState state = store.memory().ofProxies();
            state.freeingBatches().forEach(batch -> now.add(new Found(partition, batch)));
            List<Integer> holders = state.holdersExpiredAt(stores.times.millis(partition) - timeoutMillis);
            if (!holders.isEmpty()) {
                env.clientLoop().execute(() -> release(partition, holders));
            }
        }
        List<Found> unchanged = now.stream().filter(found::contains).toList();
        found = now;
        env.raftLoop().execute(() -> unchanged.forEach(this::free));
        env.storeLoop().schedule(timeoutMillis * Clock.NANOS_PER_MILLI, this::sweep);
    }

    private void free(Found old) {
        int proxy = ChannelIds.nodeOf(old.batch.channelId());
        PartitionGroup group = replicas.group(old.partition);
        if (group != null && group.raft.isLeader() && !isOfNode.test(proxy)) {
            Marks.reached("a leader frees the results of a proxy");
            replicas.onRequest(new BatchRequest(proxy, NO_REQUEST, old.partition, true, 0, old.batch.encode()));
        }
    }

    /** The holds of backups stay, because a backup succeeds if no transaction has used the end of its hold. */
    private void release(int partition, List<Integer> holders) {
        for (int holder : holders) {
            if (router.leaders.isLeading(partition) && TransactionHolds.isOfSession(holder, 0)) {
                router.askTransaction(
                        partition,
                        out -> TransactionCommands.hold(out, holder, 0),
                        Long.SIZE,
                        0,
                        ResultHandler.IGNORE,
                        0);
            }
        }
    }
}
