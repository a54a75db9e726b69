package io.ringleader.ring;

/** All that decides to which partition a key belongs. Unlike a {@link Ring}, it takes no time to build. */
public record Partitioning(int partitions, boolean hasPartitionKeys) {
    public int partitionOf(byte[] key, int offset, int length) {
        return Ring.partitionOf(key, offset, length, partitions, hasPartitionKeys);
    }
}
