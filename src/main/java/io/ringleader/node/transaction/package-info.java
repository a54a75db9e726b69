/**
 * Ends the transactions whose coordinator has failed. Coordinators are in {@link io.ringleader.gateway.transaction}, but only a
 * node can take over their work, because its replicas show which transactions still hold keys.
 *
 * <p>Only the client loop uses this package.
 */
package io.ringleader.node.transaction;
