/**
 * A replicated counter that needs only ringleader-raft.jar. {@code make example} starts three processes, and the README
 * of the package {@code raft} explains the code. To replicate something else, copy the package, and replace
 * {@code Counter} and the commands in {@code CounterServer}.
 */
package io.ringleader.lab.example;
