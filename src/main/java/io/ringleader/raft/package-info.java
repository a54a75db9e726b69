/**
 * The Raft algorithm without input and output: events and the current time go in, effects come out. The package has no
 * thread, clock, socket, file or randomness of its own, and needs only {@code java.base}.
 *
 * <p>Begin with {@link io.ringleader.raft.Raft} and {@link io.ringleader.raft.Effects}. README.md, which is in the jar
 * and beside the sources, shows how to use the package.
 *
 * <p>In comments, "§" and "Figure" cite Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm
 * (Extended Version)", and "thesis §" cites Ongaro, "Consensus: Bridging Theory and Practice".
 *
 * <p>These are the main differences from Figure 2 of the paper. An RPC is a pair of one-way messages, so no response
 * has to be matched to its request. The empty AppendEntries is a message of its own, Heartbeat. A PreVote precedes an
 * election. A leader acknowledges its own entries with a message to itself, which waits for its disk.
 */
package io.ringleader.raft;
