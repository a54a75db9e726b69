package io.ringleader.raft;

import java.time.Duration;

/**
 * The constants of a Raft group. Use {@link #defaults}, or name the settings that differ:
 *
 * <pre>{@code
 * RaftConfig.builder().electionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(4)).build()
 * }</pre>
 *
 * <p>Times are in nanoseconds of the clock that drives {@link Raft#tick}.
 *
 * @param heartbeatNanos the time between two heartbeats of a leader
 * @param electionTimeoutMinNanos the shortest election timeout. A follower starts an election if it receives nothing
 *     from a leader for a random time between the shortest and the longest timeout (§5.2). A leader steps down if it
 *     has no contact to a majority for the shortest timeout (CheckQuorum, thesis §6.2)
 * @param electionTimeoutMaxNanos the longest election timeout
 * @param maxAppendBytes the maximum total size of the entries in one AppendEntries. A larger entry is sent alone
 * @param maxInflightMessages how many AppendEntries a leader sends to a follower before it waits for an acknowledgement
 * @param maxInflightBytes how many bytes of entries a leader sends to a follower before it waits for an acknowledgement
 * @param maxUncommittedBytes how many bytes of new entries a leader accepts before it refuses proposals. An entry
 *     counts until it is committed and also on the leader's own disk
 * @param logMemoryBytes about how many bytes of the newest entries stay in memory, for followers that lag a little. The
 *     payloads of older committed entries are only on disk
 * @param leaseNanos how long a leader may answer reads without a round of heartbeats (thesis §6.4.1), 0 for no
 *     leases. All nodes must have the same value
 */
public record RaftConfig(
        long heartbeatNanos,
        long electionTimeoutMinNanos,
        long electionTimeoutMaxNanos,
        int maxAppendBytes,
        int maxInflightMessages,
        long maxInflightBytes,
        long maxUncommittedBytes,
        long logMemoryBytes,
        long leaseNanos) {

    /** Checks that the settings fit together. */
    public RaftConfig {
        if (heartbeatNanos <= 0
                || electionTimeoutMinNanos <= heartbeatNanos
                || electionTimeoutMaxNanos <= electionTimeoutMinNanos) {
            throw new IllegalArgumentException("Timeouts must satisfy 0 < heartbeat (" + heartbeatNanos
                    + ") < election timeout minimum (" + electionTimeoutMinNanos + ") < maximum ("
                    + electionTimeoutMaxNanos + "), in nanoseconds.");
        }
        if (leaseNanos < 0 || leaseNanos > electionTimeoutMinNanos) {
            throw new IllegalArgumentException("A lease of " + leaseNanos
                    + " ns must not be longer than the shortest election timeout, " + electionTimeoutMinNanos + ".");
        }
        if (maxAppendBytes <= 0
                || maxInflightMessages <= 0
                || maxInflightBytes <= 0
                || maxUncommittedBytes <= 0
                || logMemoryBytes < 0) {
            throw new IllegalArgumentException("Limits must be positive: maxAppendBytes " + maxAppendBytes
                    + ", maxInflightMessages " + maxInflightMessages + ", maxInflightBytes " + maxInflightBytes
                    + ", maxUncommittedBytes " + maxUncommittedBytes + ", logMemoryBytes " + logMemoryBytes + ".");
        }
    }

    /** Returns settings for a local network. They keep all payloads in memory, and use no leases. */
    public static RaftConfig defaults() {
        return builder().build();
    }

    /** Returns a builder that begins with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Sets the components of a {@link RaftConfig} by name. */
    public static final class Builder {
        private Duration heartbeat = Duration.ofMillis(50);
        private Duration electionTimeoutMin = Duration.ofMillis(500);
        private Duration electionTimeoutMax = Duration.ofMillis(1_000);
        private int maxAppendBytes = 1 << 20;
        private int maxInflightMessages = 256;
        private long maxInflightBytes = 8 << 20;
        private long maxUncommittedBytes = 32 << 20;
        private long logMemoryBytes = Long.MAX_VALUE;
        private Duration lease = Duration.ZERO;

        private Builder() {}

        /** Sets the time between two heartbeats. The default is 50 ms. */
        public Builder heartbeat(Duration interval) {
            heartbeat = interval;
            return this;
        }

        /** Sets the range of election timeouts. The default is 500 to 1,000 ms. A sync must take much less time. */
        public Builder electionTimeout(Duration min, Duration max) {
            electionTimeoutMin = min;
            electionTimeoutMax = max;
            return this;
        }

        /** Sets the size of the entries in one message. The default is 1 MiB. */
        public Builder maxAppendBytes(int bytes) {
            maxAppendBytes = bytes;
            return this;
        }

        /** Sets how many unacknowledged messages with entries a follower may have. The default is 256. */
        public Builder maxInflightMessages(int messages) {
            maxInflightMessages = messages;
            return this;
        }

        /** Sets how many unacknowledged bytes of entries a follower may have. The default is 8 MiB. */
        public Builder maxInflightBytes(long bytes) {
            maxInflightBytes = bytes;
            return this;
        }

        /** Sets how many uncommitted bytes a leader accepts. The default is 32 MiB. */
        public Builder maxUncommittedBytes(long bytes) {
            maxUncommittedBytes = bytes;
            return this;
        }

        /**
         * Limits the payloads in memory. By default, a payload stays in memory until a snapshot replaces its entry.
         * With a limit, the owner must read old payloads back from its log, as {@link Effects} describes.
         */
        public Builder logMemoryBytes(long bytes) {
            logMemoryBytes = bytes;
            return this;
        }

        /**
         * Lets a leader answer reads without a round of heartbeats. By default, there are no leases. Reads are
         * linearizable only if the lease is shorter than the shortest election timeout by more than the clocks of two
         * replicas can drift apart in this time.
         */
        public Builder lease(Duration duration) {
            lease = duration;
            return this;
        }

        /**
         * Returns the settings.
         *
         * @throws IllegalArgumentException if they do not fit together
         */
        public RaftConfig build() {
            return new RaftConfig(
                    heartbeat.toNanos(),
                    electionTimeoutMin.toNanos(),
                    electionTimeoutMax.toNanos(),
                    maxAppendBytes,
                    maxInflightMessages,
                    maxInflightBytes,
                    maxUncommittedBytes,
                    logMemoryBytes,
                    lease.toNanos());
        }
    }
}
