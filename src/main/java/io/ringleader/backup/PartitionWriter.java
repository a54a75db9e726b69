package io.ringleader.backup;

import java.io.IOException;

/**
 * Writes what the nodes send of their partitions into a file. Call {@link #begin} first. For each partition, call
 * {@link #beginPartition}, {@link #items} and {@link #endPartition}. Call {@link #end} last.
 */
public interface PartitionWriter {
    void begin(String cluster, long wallMillis) throws IOException;

    /**
     * @param index the index of the last log entry whose effect is in the items
     * @param lastCas the highest cas id that the partition has given to an item; 0 if it is unknown
     */
    void beginPartition(int partition, long index, long lastCas) throws IOException;

    /**
     * Writes items of the current partition.
     *
     * @param records any number of whole records
     */
    void items(byte[] records) throws IOException;

    /**
     * Called if reading the items of the current partition has failed. Subtracts these items from {@link #items()}, so
     * that the partition can begin again. The caller removes the bytes of the partition from the file.
     */
    void dropPartition();

    void endPartition() throws IOException;

    /** The number of items so far. */
    long items();

    /** Completes the file, and flushes it. */
    void end() throws IOException;
}
