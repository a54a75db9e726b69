/**
 * Explores every possible order of events in a cluster of a few nodes with the real {@link io.ringleader.raft.Raft}.
 * Messages are delivered in any order, lost and duplicated; timeouts expire; nodes crash and restart; and disks
 * complete their writes at any time. {@link io.ringleader.lab.modelcheck.Bounds} limits the exploration. Within these
 * bounds, it is complete.
 */
package io.ringleader.lab.modelcheck;
