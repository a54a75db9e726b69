package io.ringleader.store;

/**
 * What the state machine remembers about a node that sends batches. If the node repeats its last batch, the partition
 * returns the remembered results and does not apply the batch twice (thesis §6.3). Only the last batch can be repeated,
 * because the node sends the next batch of a session only after it has the results of the last one.
 *
 * @param node the number of the session. See {@link DuplicateTable}
 * @param incarnation grows with every start of the node; a session with a higher incarnation replaces this one
 * @param sequence number of the last batch that was applied
 * @param results the results of the last batch; must not be changed
 */
record LastBatch(int node, long incarnation, long sequence, byte[] results) {}
