/**
 * Serves the clients of a node or proxy: turns the bytes of each connection into commands, and their results back into bytes. To
 * follow a {@code set} or a {@code get}, read these classes:
 *
 * <pre>
 *   ClientSession      receives the events of a connection
 *   RequestIntake      adds each parsed request to the queue
 *   CommandQueue       holds the commands and their results
 *   PipelineExecutor   sends the commands in order, and writes the replies
 * </pre>
 *
 * <p>Each special case has its own classes:
 *
 * <pre>
 *   a request has no memory          ClientBackpressure, LongGetMemory
 *   a result has no memory           ReplyMemory, StepMemory
 *   a command is sent again          RepeatedReads, MultiKeyGet, DividedGet, RepeatedGats
 *   a command fails                  CommandDeadline, ErrorReplies, LocalReplies
 *   a client gives up, or is slow    AbandonDetector, CommandCanceller, SlowClientCloser
 *   a command waits before it begins QuietGets, NoreplyBarrier, UnawaitedWrites
 *   pipelines                        CurrentStep, PipelineOrder, RunBuilder
 *   transactions                     OneShotTransactions, OpenTransaction, InteractiveTransaction
 *   logins, flush_all, stats, lists  Login, SoloCommands
 *   watch                            WatchEventSender
 *   what only a node answers         NodeOnlyCommands, NodeQueries
 * </pre>
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.gateway.session;
