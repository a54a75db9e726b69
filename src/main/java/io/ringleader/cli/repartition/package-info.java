/**
 * The command {@code repartition}: multiplies the partitions of a cluster.
 *
 * <p>Read {@code RepartitionCommand} first. {@code RepartitionPlan} decides from the reports of the nodes what is left to do.
 * {@code Repartition} orders the steps, and {@code Orders} waits until the nodes have taken a step.
 */
package io.ringleader.cli.repartition;
