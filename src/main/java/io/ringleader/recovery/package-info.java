/**
 * Orders, files and handshakes name a run of {@code ringleader recover} by its {@link io.ringleader.recovery.RecoveryId}.
 */
package io.ringleader.recovery;
