/**
 * A replicated counter that needs only ringleader-raft.jar. {@code make example} starts three processes, and the README
 * of the package {@code raft} explains the code.
 */
package io.ringleader.lab.example;
