package io.ringleader.lab.trace;

import io.ringleader.raft.Role;

/**
 * One event of a simulated run. Immutable; texts are never null. {@link TraceWriter} writes the components of the
 * record as the fields of a line, by name and in order. So the names and the order of the components are a file format
 * (src/lab/checks.md).
 *
 * <p>Times are simulated nanoseconds since the beginning of the run. Nodes and clients are numbered from 1, and 0
 * stands for none. Partitions are numbered from 0, and {@link #NO_PARTITION} stands for none or all. Terms and indexes
 * are those of Raft, and 0 stands for none.
 */
public sealed interface TraceEvent {
    int NO_PARTITION = -1;
    long NOT_KNOWN = -1;

    long atNanos();

    /**
     * What happens to the process of a node. A crash is a loss of power. A kill ends only the process, so everything
     * that it has written stays.
     */
    enum Phase {
        START,
        STOP,
        CRASH,
        KILL,
        PAUSE,
        RESUME
    }

    /** The states of one direction of a link. */
    enum LinkState {
        CUT,
        CLOGGED,
        MENDED
    }

    /** The first event of a trace, which describes the simulated run. */
    record Run(long atNanos, long seed, int nodes, int partitions, int replicas, String title) implements TraceEvent {}

    record Life(long atNanos, int node, Phase phase, String detail) implements TraceEvent {}

    /** A replica starts with the state that it found on its disk. Its log ends with entry {@code lastIndex}. */
    record Loaded(
            long atNanos,
            int node,
            int partition,
            long term,
            int vote,
            long snapshotIndex,
            long snapshotTerm,
            long lastIndex)
            implements TraceEvent {}

    /** @param leader the leader of the term as far as the node knows, 0 if it knows none */
    record RoleChanged(long atNanos, int node, int partition, long term, Role role, int leader, String reason)
            implements TraceEvent {}

    /** A replica has a new term or a new vote in memory ({@code currentTerm} and {@code votedFor} in Figure 2). */
    record TermChanged(long atNanos, int node, int partition, long term, int vote) implements TraceEvent {}

    /**
     * A node sends a message.
     *
     * @param id the number of the message. The later event {@link Delivered} or {@link Dropped} for this message has
     *     the same number
     */
    record Sent(long atNanos, long id, int partition, int from, int to, String kind, long term, String summary)
            implements TraceEvent {}

    record Delivered(long atNanos, long id, int partition, int from, int to, String kind, long term)
            implements TraceEvent {}

    record Dropped(long atNanos, long id, int partition, int from, int to, String kind, long term, String reason)
            implements TraceEvent {}

    /**
     * An fsync has returned.
     *
     * @param partition the partition whose state is durable; {@link #NO_PARTITION} for all partitions of the node
     * @param index the log is durable up to this index; 0 if that is unknown or does not matter
     */
    record Synced(long atNanos, int node, int partition, long index, String what) implements TraceEvent {}

    /**
     * Entries of one term were appended. They replace all entries that the log had at {@code fromIndex} and after it.
     */
    record Appended(long atNanos, int node, int partition, long fromIndex, long toIndex, long term)
            implements TraceEvent {}

    /** The log lost its entries at {@code fromIndex} and after it. */
    record Truncated(long atNanos, int node, int partition, long fromIndex) implements TraceEvent {}

    record Committed(long atNanos, int node, int partition, long index) implements TraceEvent {}

    record Applied(long atNanos, int node, int partition, long index) implements TraceEvent {}

    record SnapshotTaken(long atNanos, int node, int partition, long index, long term) implements TraceEvent {}

    /** A snapshot from the leader has replaced the state machine and the log entries up to {@code index}. */
    record SnapshotInstalled(long atNanos, int node, int partition, long index, long term) implements TraceEvent {}

    record LinkChanged(long atNanos, int from, int to, LinkState state, String detail) implements TraceEvent {}

    /** @param skewMillis how far the wall clock of the node is ahead of the true time */
    record ClockSkewed(long atNanos, int node, long skewMillis, String detail) implements TraceEvent {}

    record DiskFault(long atNanos, int node, String fault) implements TraceEvent {}

    /** A client sends a command. {@code client} and {@code operation} together identify the operation. */
    record Invoked(long atNanos, int client, long operation, int partition, String key, String text)
            implements TraceEvent {}

    /**
     * A client receives an answer, or gives up.
     *
     * @param linearizedNanos when the operation took effect, {@link #NOT_KNOWN} if that is unknown
     * @param unknown true if the client cannot know whether the operation took effect
     */
    record Completed(long atNanos, int client, long operation, long linearizedNanos, String result, boolean unknown)
            implements TraceEvent {}

    /** @param node the node that the note is about; 0 for none */
    record Note(long atNanos, int node, String text) implements TraceEvent {}

    /** A comment on the events that follow, by the author of a scenario. */
    record Explanation(long atNanos, String text) implements TraceEvent {}

    /** A check failed: the run ends here. */
    record Failed(long atNanos, String message) implements TraceEvent {}
}
