package io.ringleader.driver;

import io.ringleader.raft.RaftConfig;
import java.time.Duration;

/**
 * The times and sizes of a {@link Replica}.
 *
 * @param raft the timeouts of elections, and the limits of Raft
 * @param requestTimeout a proposal or read without a result fails after this time
 * @param snapshotLogBytes a replica takes a snapshot when its log is longer than this, and than half of its last
 *     snapshot. The log is in memory, too
 */
public record Settings(RaftConfig raft, Duration requestTimeout, long snapshotLogBytes) {
    /** Checks the values. */
    public Settings {
        if (raft.logMemoryBytes() != Long.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "A Replica keeps its log in memory. Lower snapshotLogBytes instead of logMemoryBytes.");
        }
        if (raft.maxAppendBytes() > Replica.COMMAND_MAX_BYTES) {
            throw new IllegalArgumentException("maxAppendBytes is " + raft.maxAppendBytes() + ", but may be at most "
                    + Replica.COMMAND_MAX_BYTES + ".");
        }
        if (requestTimeout.toMillis() <= 0 || snapshotLogBytes <= 0) {
            throw new IllegalArgumentException("requestTimeout and snapshotLogBytes are " + requestTimeout + " and "
                    + snapshotLogBytes + ", but must be positive.");
        }
    }

    /** Returns the defaults of Raft, a timeout of 5 s, and a log of 4 MiB. */
    public static Settings defaults() {
        return new Settings(RaftConfig.defaults(), Duration.ofSeconds(5), 4 << 20);
    }
}
