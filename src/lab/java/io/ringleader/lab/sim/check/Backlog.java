package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.mark.Marks;
import io.ringleader.node.routing.RouterSettings;
import java.util.regex.Pattern;

/** Adds up the work that clients have in flight, and remembers when it was last more than the machines can commit in time. */
final class Backlog {
    /** The work of one commit. */
    private static final long COMMIT = 1 << 20;
    /** A commit needs at most this many syncs and tasks of a store loop, one after the other. */
    static final int STEPS_OF_COMMIT = 3;
    /** Commands that may wait for each other's locks share a commit with only so many commands. */
    private static final int LOCKING_PER_COMMIT = 16;

    /** The reads that change the expiry, in the three protocols. */
    private static final Pattern TOUCHES = Pattern.compile("gat|mg .* [TNR]|\\x80[\\x1d\\x1e\\x23\\x24]");

    private final SimCluster cluster;
    private final Answers.Load load;
    private long inFlight;
    private long excessMillis = Long.MIN_VALUE;

    Backlog(SimCluster cluster, Answers.Load load) {
        this.cluster = cluster;
        this.load = load;
    }

    /**
     * Returns how much of a commit the command needs.
     *
     * @param silent how many commands without an answer come directly before this command
     */
    long workOf(String command, int silent, boolean isPipelined) {
        // With little memory, the room for the results ends a batch first.
        long resultMaxBytes = RouterSettings.of(cluster.config()).resultMaxBytes();
        long batchBytes = Math.min(cluster.config().limits().batchMaxBytes(), resultMaxBytes);
        boolean isRead = command.startsWith("g") || command.startsWith("mg");
        long keys = command.startsWith("g")
                ? command.chars().filter(each -> each == ' ').count()
                : 1;
        // If another write shares the batch of a gat, a node reserves room for the largest values, but at most one
        // batch.
        long itemMaxBytes = cluster.config().limits().itemMaxBytes();
        boolean claimsLargest =
                TOUCHES.matcher(command).lookingAt() && (isPipelined || silent > 0) && itemMaxBytes < resultMaxBytes;
        long claimedBytes = claimsLargest ? Math.min(keys * itemMaxBytes, batchBytes) : 0;
        long bytes = command.length() + Math.max(claimedBytes, isRead ? keys * load.valueMaxBytes() : 0);
        boolean mayLock = silent > 0 || isPipelined || (command.startsWith("gat") && keys > 2);
        int perBatch =
                Math.min(Marks.size("commands of a batch", 4, 1_024), mayLock ? LOCKING_PER_COMMIT : Integer.MAX_VALUE);
        int perCommit = Answers.TRANSACTION.matcher(command).lookingAt() ? 1 : perBatch;
        return COMMIT * (keys + silent) / perCommit + COMMIT * bytes / batchBytes;
    }

    /** Called when a client has sent work, and with a negative amount when the work has ended. */
    void add(long work) {
        long commits = Math.max(inFlight, inFlight + work) / COMMIT;
        inFlight += work;
        // A node refuses commands when earlier commands have waited for half of the timeout.
        if (commits * commitMillis() >= cluster.options().commandTimeoutMillis / 2) {
            excessMillis = cluster.nowMillis();
        }
    }

    /** Returns whether a command that was sent at this time may have met too much work. */
    boolean wasExcessive(long sentMillis) {
        return excessMillis >= sentMillis - cluster.options().commandTimeoutMillis / 2;
    }

    /** Returns how long a commit may take in a healthy cluster. */
    long commitMillis() {
        ClusterOptions options = cluster.options();
        long stepMillis = load.syncMillis() + (options.diskDelayNanos + options.storeDelayNanos) / 1_000_000;
        return Answers.COMMIT_MILLIS + STEPS_OF_COMMIT * stepMillis;
    }
}
