/**
 * The command import, which copies the items of a memcached into a cluster.
 *
 * <p>Read {@code ImportCommand} first, then {@code ItemSource}, which lists the items: {@code MemcachedKeys} lists
 * those of a running {@code Memcached}, and {@code MemcachedDump} those of a file. {@code ImportBatches} gathers the
 * items by partition, and gives each batch to an {@code ImportWorker}. The worker reads items with
 * {@code MemcachedValues} and {@code ItemReader}, stores them in the cluster, and counts them in the
 * {@code ImportTally}.
 */
package io.ringleader.cli.importer;
