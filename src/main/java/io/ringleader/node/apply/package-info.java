/**
 * Applies committed entries to the items, and serves reads. {@link io.ringleader.node.apply.StoreHost} owns the state
 * machines of all partitions.
 *
 * <p>Only the store loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.apply;
