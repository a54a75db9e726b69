/**
 * The facts that a node reports about itself: {@code stats}, metrics and the status page.
 *
 * <p>Read {@code NodeFacts} and {@code ReplicaFacts} first, which hold the facts. {@code Inspection} collects the facts
 * from the {@code NodeParts}, with the help of {@code DiskWatch} and {@code MemoryTable}. Then read {@code Statistics},
 * which answers {@code stats}. It leaves some replies to {@code ItemStatistics}, {@code SettingsStatistics},
 * {@code ReplicaReport} and {@code RecoveryReport}. The tools parse the last two with a {@code StatsReply}.
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.status;
