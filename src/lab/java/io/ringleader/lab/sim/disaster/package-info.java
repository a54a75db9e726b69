/** Accidents that Raft does not survive, and the real commands with which operators get their data back. */
package io.ringleader.lab.sim.disaster;
