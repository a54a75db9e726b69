/**
 * Runs clusters in one situation for minutes, for example with disks that hang. Meanwhile, no node may need more and
 * more memory, and clients that reach a healthy majority must be served.
 */
package io.ringleader.lab.sim.lasting;
