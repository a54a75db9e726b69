/**
 * The judge of the project "Move the keys" (src/lab/course/move). A student's {@code Applier} joins a {@code Raft} to
 * a {@code Machine}, and the student's {@code Shards} is that machine. {@code Run} draws the faults and checks progress.
 * {@code Host} checks one applier, {@code Ledger} the states of both groups, and {@code History} what the clients see.
 */
package io.ringleader.lab.movejudge;
