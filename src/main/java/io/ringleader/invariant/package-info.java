/** Assertions with which a node checks its own rules. Raft has its own, because the library has no dependencies. */
package io.ringleader.invariant;
