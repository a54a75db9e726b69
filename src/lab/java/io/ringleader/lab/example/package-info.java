/**
 * Two programs that need only ringleader-raft.jar. The README of the package {@code raft} shows {@code Tickets}, and
 * {@code make example} starts a replicated counter as three processes.
 */
package io.ringleader.lab.example;
