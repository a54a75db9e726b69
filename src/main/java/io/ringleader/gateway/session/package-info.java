/**
 * Serves the clients of a node or proxy: turns the bytes of each connection into commands, and their results back into bytes. To
 * follow a {@code set} or a {@code get}, read these classes:
 *
 * <pre>
 *   ClientSession   receives the events of a connection
 *   Intake          adds each parsed request to the queue
 *   CommandQueue    holds the commands and their results
 *   Steps           sends the commands in order, and writes the replies
 * </pre>
 *
 * <p>Each special case has its own classes:
 *
 * <pre>
 *   a request has no memory          ClientBackpressure, LongGetMemory
 *   a result has no memory           Answers, StepMemory
 *   a command is sent again          RepeatedReads, MultiKeyGet, RepeatedGats
 *   a command fails                  CommandDeadline, Refusals, Outcomes
 *   a client gives up, or is slow    Departure, Cancellation, SlowClientCloser
 *   a command waits before it begins QuietGets, NoreplyBarrier, UnawaitedWrites
 *   pipelines                        CurrentStep, Together, Runs
 *   transactions                     OneShotTransactions, OpenTransaction, InteractiveTransaction
 *   logins, flush_all, stats, lists  Login, SoloCommands
 *   watch                            Watchers
 *   what only a node answers         NodeOnlyCommands, NodeQueries
 * </pre>
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.gateway.session;
