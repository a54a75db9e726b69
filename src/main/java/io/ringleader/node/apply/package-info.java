/**
 * Applies committed entries to the items, and serves reads. {@link io.ringleader.node.apply.StoreHost} owns the state
 * machines of all partitions. Read it first, then its parts: {@code StoreReads} serves reads, {@code StoreHeap} watches
 * the memory, and {@code StoreCache} chooses the items to evict.
 *
 * <p>Only the store loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.apply;
