package io.ringleader.node.replica;

import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.node.Environment;
import io.ringleader.node.apply.Digester;
import io.ringleader.store.CaptureDigest;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.StateDigest;
import io.ringleader.store.item.UnreadPages;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Compares the states of the replicas of each partition, slowly and one partition after the other:
 *
 * <pre>
 *   the leader     regularly appends a log entry, which asks every replica for a digest of its state
 *   every replica  captures its state after this entry, computes the digest in the background, and writes it to the log
 *   every replica  reads all digests from the log; {@link ReplicaDigests} finds the replica that differs
 * </pre>
 *
 * Each method says on which loop it runs.
 */
public final class ReplicaComparison implements Digester {
    /**
     * After this time, a node begins to compare the replicas of the next partition that it leads. If the last
     * comparison took long, the node waits for {@link #REST_SHARE} times the duration of that comparison.
     */
    public static final long PERIOD_NANOS = 300_000_000_000L;

    private static final int REST_SHARE = 20;
    private static final long COMMAND_BYTES = 32;
    /**
     * How many bytes of a state are read without a pause. Together with the pause, this limits the reading to 100
     * MiB/s. There is no pause while old versions of items take more than a slice.
     */
    private static final int SLICE_BYTES = 1 << 20;

    private static final long PAUSE_NANOS = 10_000_000L;

    /**
     * A captured state keeps memory occupied until its digest is computed. If this many captured states wait, the next
     * one is dropped, and this replica does not take part in the comparison.
     */
    private static final int WAITING_MAX = 8;

    private record Task(SnapshotCapture capture, CaptureDigest digester) {}

    private final Environment env;
    private final Clock clock;
    /** Returns the replica of a partition, or null. Only for the raft loop. */
    private final IntFunction<PartitionGroup> groups;

    private final Router router;

    // on the client loop
    private int lastBegun = -1;
    // on the snapshot loop
    private final ArrayDeque<Task> waiting = new ArrayDeque<>();
    private long beganNanos;
    private volatile long lastTookNanos;

    public ReplicaComparison(Environment env, IntFunction<PartitionGroup> groups, Router router) {
        this.env = env;
        clock = env.clock();
        this.groups = groups;
        this.router = router;
    }

    /** From now on, regularly begins a comparison. May be called before the loops run, or on any of them. */
    public void start() {
        env.clientLoop().schedule(Math.max(PERIOD_NANOS, REST_SHARE * lastTookNanos), () -> {
            beginNext();
            start();
        });
    }

    /** Begins to compare the replicas of the next partition that this node leads. Called on the client loop. */
    public void beginNext() {
        for (int i = 1; i <= router.partitions(); i++) {
            int partition = (lastBegun + i) % router.partitions();
            if (router.leaders.isLeading(partition)) {
                lastBegun = partition;
                router.ask(partition, true, CommandWriter::beginDigests, COMMAND_BYTES, 0, ResultHandler.IGNORE, 0);
                break;
            }
        }
    }

    @Override
    public void digest(SnapshotCapture capture) {
        env.snapshotLoop().execute(() -> {
            if (waiting.size() == Marks.size("comparisons that wait", 1, WAITING_MAX)) {
                capture.release();
                return;
            }
            waiting.add(new Task(capture, new CaptureDigest(capture)));
            if (waiting.size() == 1) {
                beganNanos = clock.monotonicNanos();
                readSlice();
            }
        });
    }

    @Override
    public void drop(SnapshotCapture capture) {
        env.snapshotLoop().execute(() -> {
            capture.release();
            Task first = waiting.peek(); // readSlice() removes this one
            waiting.removeIf(task -> task != first && task.capture() == capture);
        });
    }

    private void readSlice() {
        Loop loop = env.snapshotLoop();
        Task task = waiting.peek();
        boolean isDropped = task.capture().isReleased();
        try {
            if (!isDropped
                    && task.digester().read(Marks.size("bytes that a comparison reads at once", 2048, SLICE_BYTES))) {
                loop.schedule(task.capture().pages.costBytes() > SLICE_BYTES ? 0 : PAUSE_NANOS, this::readSlice);
                return;
            }
        } catch (UnreadPages.Revoked _) {
            isDropped = true;
        }
        waiting.poll();
        task.capture().release();
        long nowNanos = clock.monotonicNanos();
        lastTookNanos = nowNanos - beganNanos;
        beganNanos = nowNanos;
        if (!isDropped) {
            logDigest(
                    task.capture().partition(),
                    task.capture().appliedIndex(),
                    task.digester().value(),
                    task.capture().digestFormat());
        }
        if (!waiting.isEmpty()) {
            loop.schedule(PAUSE_NANOS, this::readSlice);
        }
    }

    private void logDigest(int partition, long index, long value, int format) {
        env.raftLoop().execute(() -> {
            PartitionGroup group = groups.apply(partition);
            if (group != null) {
                StateDigest digest = new StateDigest(index, group.raft.id(), value, format);
                env.clientLoop()
                        .execute(() -> router.ask(
                                partition,
                                true,
                                out -> CommandWriter.digest(out, digest),
                                COMMAND_BYTES,
                                0,
                                ResultHandler.IGNORE,
                                0));
            }
        });
    }

    @Override
    public void onDigests(int partition, List<StateDigest> digests) {
        env.raftLoop().execute(() -> {
            PartitionGroup group = groups.apply(partition);
            if (group != null) {
                List<Long> voters = group.raft.configuration().voters();
                digests.forEach(digest -> group.digests.add(digest, voters));
            }
        });
    }
}
