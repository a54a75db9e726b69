/**
 * A node's part of {@code ringleader repartition}: it closes the partitions, and cuts its own replicas into the replicas of the
 * next cluster.
 *
 * <p>Read {@code RepartitionSteps} first. {@code Survey} finds out whether the next replicas fit, and {@code NextCluster} writes
 * them. {@code RepartitionOrders} checks the orders on the client loop, and runs each step as a {@code Job}, which uses the
 * snapshot loop for its files. {@code Split} explains how the items reach the next replicas.
 */
package io.ringleader.node.repartition;
