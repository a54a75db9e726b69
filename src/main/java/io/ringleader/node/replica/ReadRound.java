package io.ringleader.node.replica;

import io.ringleader.raft.TermReport;
import java.util.List;

/** The two messages of {@link ReadRounds}. */
public sealed interface ReadRound {
    /** The most partitions in one message. */
    int PARTITIONS_MAX = 64;

    /** Asks a node for the terms of some of its replicas. */
    record Question(long round, List<Asked> partitions) implements ReadRound {}

    /** Has the round of the question, and omits the replicas that cannot report. */
    record Answer(long round, List<Reported> partitions) implements ReadRound {}

    /** The server {@code from} needs a report of the server {@code to}. */
    record Asked(int partition, long from, long to) {}

    /** The report of one replica. */
    record Reported(int partition, TermReport report) {}
}
