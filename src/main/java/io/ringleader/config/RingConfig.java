package io.ringleader.config;

import io.ringleader.ring.Layout;

/**
 * How replicas are spread over the nodes, see {@link io.ringleader.ring.Ring}.
 *
 * @param version version of the ring that the file describes; begins at 1, and is higher after each change of the ring
 * @param virtualNodes number of tokens of each node on the ring
 * @param loadFactor how many partitions a node may store or lead at most, as a multiple of its fair share; at least 1
 * @param layout which nodes may share a partition
 */
public record RingConfig(long version, int virtualNodes, double loadFactor, Layout layout) {}
