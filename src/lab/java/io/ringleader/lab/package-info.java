/**
 * Verifies the product, and is not part of it. This package contains an executable specification of Raft, a checker for
 * the answers that clients received, the traces of simulated runs, and the simulator, which runs whole clusters in one
 * thread. The only command that uses this package is {@code ringleader simulate}. See docs/verification.md.
 */
package io.ringleader.lab;
