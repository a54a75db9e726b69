/**
 * The command local, which runs a cluster on one machine and supervises its processes.
 *
 * <p>Read {@code LocalCommand} first, then {@code LocalCluster} and {@code LocalFile}, which keep the configuration.
 * {@code NodeCommand} builds the command line of a node, and {@code Supervisor} runs each {@code SupervisedNode} and
 * writes its output to the {@code MergedLog}, which passes it to the {@code LogFiles} with {@code --quiet}.
 * {@code LocalBanner} is the text for a ready cluster. {@code LocalChange} changes the ring of the running cluster.
 * Read {@code PrepareCommand} last: it is a separate command that writes the {@code AotCache}, so that nodes start faster.
 */
package io.ringleader.cli.local;
