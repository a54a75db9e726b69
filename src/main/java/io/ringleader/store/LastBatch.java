package io.ringleader.store;

/**
 * The last batch of a channel that the partition has applied. If the node repeats this batch, the partition returns
 * the remembered results. A node never needs older results, because it sends the next batch of a channel only after it
 * has the results of the last batch.
 *
 * @param channelId see {@link DuplicateTable}
 * @param incarnation grows with every start of the node
 * @param sequence number of the last batch that was applied
 * @param results the results of the last batch; must not be changed
 */
record LastBatch(int channelId, long incarnation, long sequence, byte[] results) {}
