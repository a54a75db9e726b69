/**
 * The half of the database that speaks to clients. A gateway turns commands into batches, routes each batch to a replica, and
 * coordinates transactions. It keeps nothing on disk. A node has a gateway and replicas, and a proxy has only a gateway.
 *
 * <pre>
 *   session       bytes to commands, results to bytes
 *   transaction   commands for several partitions to two-phase commits
 *   routing       commands to batches, batches to the leaders
 *   link          the messages between a proxy and a node
 * </pre>
 *
 * <p>Read {@link io.ringleader.gateway.Gateway} first, which connects the parts. {@code BatchRequest} and {@code BatchResult} are
 * the messages between a router and a replica.
 *
 * <p>A gateway runs on the client loop. Comments say "this node" only for what a proxy lacks, such as a replica.
 */
package io.ringleader.gateway;
