package io.ringleader.lab.script;

import io.ringleader.raft.RaftConfig;

/**
 * The settings of the nodes in a test. Each setting has a default, and each method changes one or two of them. For
 * example, {@code new Settings().maxUncommittedBytes(500)} changes only this limit.
 */
public final class Settings {
    public static final long MILLI = 1_000_000;
    public static final long HEARTBEAT = 100 * MILLI;
    public static final long TIMEOUT_MIN = 1_000 * MILLI;
    public static final long TIMEOUT_MAX = 2_000 * MILLI;

    private long heartbeatNanos = HEARTBEAT;
    private long timeoutMinNanos = TIMEOUT_MIN;
    private long timeoutMaxNanos = TIMEOUT_MAX;
    private int maxAppendBytes = 1 << 20;
    private int maxInflightMessages = 16;
    private long maxInflightBytes = 1 << 20;
    private long maxUncommittedBytes = 1 << 20;
    private long retainBytes;
    private long logMemoryBytes = 1 << 20;
    private long leaseNanos;
    private long seed = 1;
    private int chunkBytes = 16;

    public RaftConfig config() {
        return new RaftConfig(
                heartbeatNanos,
                timeoutMinNanos,
                timeoutMaxNanos,
                maxAppendBytes,
                maxInflightMessages,
                maxInflightBytes,
                maxUncommittedBytes,
                logMemoryBytes,
                leaseNanos);
    }

    public Settings heartbeat(long nanos) {
        heartbeatNanos = nanos;
        return this;
    }

    public Settings electionTimeout(long minNanos, long maxNanos) {
        timeoutMinNanos = minNanos;
        timeoutMaxNanos = maxNanos;
        return this;
    }

    /** Limits the size of the entries in one AppendEntries. With 1, each message has a single entry. */
    public Settings maxAppendBytes(int bytes) {
        maxAppendBytes = bytes;
        return this;
    }

    /** Limits what a leader sends to a follower before the next acknowledgement. */
    public Settings maxInflight(int messages, long bytes) {
        maxInflightMessages = messages;
        maxInflightBytes = bytes;
        return this;
    }

    public Settings maxUncommittedBytes(long bytes) {
        maxUncommittedBytes = bytes;
        return this;
    }

    /** Sets how many bytes of entries a node keeps in its log although its snapshot contains them. */
    public Settings retainBytes(long bytes) {
        retainBytes = bytes;
        return this;
    }

    long retainBytes() {
        return retainBytes;
    }

    /** Sets how many bytes of committed entries stay in memory. The payloads of older entries are only on disk. */
    public Settings logMemoryBytes(long bytes) {
        logMemoryBytes = bytes;
        return this;
    }

    /**
     * Switches on leases. They are as long as the shortest election timeout, which is safe only if all clocks run at
     * the same speed.
     */
    public Settings leases() {
        leaseNanos = timeoutMinNanos;
        return this;
    }

    /** Sets the seed of the random election timeouts. */
    public Settings seed(long newSeed) {
        seed = newSeed;
        return this;
    }

    public long seed() {
        return seed;
    }

    /** Sets how many bytes of a snapshot file are in one InstallSnapshot. */
    Settings chunkBytes(int bytes) {
        chunkBytes = bytes;
        return this;
    }

    int chunkBytes() {
        return chunkBytes;
    }
}
