/**
 * This node's replicas. {@link io.ringleader.node.replica.RaftHost} runs one Raft for each partition, and passes their
 * work to the log, store and snapshot loops. To follow a {@code set}, read these classes:
 *
 * <pre>
 *   RaftHost                       passes events to each Raft, and carries out the effects
 *   GroupTable, PartitionGroup     all replicas, and one replica
 *   WriteProposer, ProposalQueue   propose a batch, and remember who waits for it
 *   GroupCommit                    passes the records of all replicas to the log
 *   AppendSender                   sends entries to the followers
 *   ApplyQueue, ApplyCursor        pass committed entries to the store
 * </pre>
 *
 * <p>Each other topic has its own classes. Begin with the first class of a row:
 *
 * <pre>
 *   reads                   ReplicaReads, ReadRounds, ReadRound, ReadLeases, LeaseNote
 *   who leads               LeaderRule, LeaderPolicy, Leadership, LeadershipTicker, EarlyElection, LeaderTransferBackoff
 *   slow nodes              HealthReports, Health, PauseDetector, Stall
 *   snapshots               GroupSnapshots, SnapshotState, SnapshotSchedule, SnapshotDiskReserve
 *   replicas come and go    Rebalancer, MovePlanner, ReplicaLifecycle, GroupLoader, RaftFactory, ReplicaTrash
 *   memory for entries      RaftBackpressure, FollowerBudget, PayloadReads
 *   memory for items        MemoryShares, Evictor, MemoryShortage
 *   checks                  ReplicaComparison, ReplicaDigests, LastWrites
 *   reports for operators   RaftEventReporter, LastElection, LeaderlessAdvice
 *   links and settings      RaftLoopOutputs, PeerSender, ResultOutbox, RaftLimits, RaftTimes
 * </pre>
 *
 * <p>Only the raft loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.replica;
