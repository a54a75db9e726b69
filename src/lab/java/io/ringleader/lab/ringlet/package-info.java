/**
 * Ringlet, a small database that speaks memcached's text protocol. It needs only the JDK and ringleader-raft.jar.
 * docs/ringlet.md reads it in order. {@code Ringlet} starts a node, which has four parts:
 *
 * <ol>
 *   <li><b>Ring.</b> {@code Ring} places the keys. {@code Router} sends each command there, if necessary by {@code Peers}.
 *   <li><b>Raft.</b> {@code Replicas} runs one replica of the library for each partition of the node.
 *   <li><b>Store.</b> {@code Partition} applies the log to a {@code Store}, and {@code Sessions} filters out copies.
 *   <li><b>Clients.</b> {@code ClientLoop} serves each {@code Connection}, whose {@code Parser} finds the commands.
 * </ol>
 *
 * <p>Keys, values and replies are strings in ISO 8859-1, which has one character for each byte. "§8" cites the Raft paper,
 * and "thesis §6.3" cites Diego Ongaro's dissertation.
 */
package io.ringleader.lab.ringlet;
