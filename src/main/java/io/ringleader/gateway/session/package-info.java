/**
 * Serves the clients of a node or proxy: turns the bytes of each connection into commands, and their results back into bytes.
 *
 * <h2>The life of a command</h2>
 *
 * <p>Each connection has one {@code ClientSession}. After each event, such as input, a result or free memory, its method
 * {@code proceed} moves all commands as far down as they can go. To follow a {@code set} or a {@code get}, read the classes on the
 * left. The classes on the right have the special cases.
 *
 * <pre>
 *   IN THE INPUT BUFFER               waits for memory            ClientBackpressure, LongGetMemory
 *     |  ClientConnection.parse
 *     |  RequestIntake.command
 *     v
 *   IN THE COMMAND QUEUE &lt;---------+  waits for the step          PipelineOrder, KeyOrder
 *     |                            |    for more keys             QuietGets, DividedGet
 *     |  PipelineExecutor.admit    |    for other sessions        NoreplyBarrier, ClientPause
 *     |  CurrentStep.addNext       |    for room for its result   StepMemory, ReplyMemory
 *     v                            |
 *   IN THE CURRENT STEP            |  goes to the router, unless it is
 *     |                            |    a part of a run           RunBuilder
 *     |  PipelineExecutor.send     |    a transaction             OneShotTransactions, ClientWait
 *     |                            |    behind "begin"            OpenTransaction, InteractiveTransaction
 *     v                            |    flush_all, stats, a list  SoloCommands, SettingsBarrier
 *   IN FLIGHT ---------------------+  is sent again               RepeatedReads, MultiKeyGet, RepeatedGats
 *     |  PipelineExecutor.onResult
 *     v
 *   HAS ITS RESULT                    waits for the earlier replies, and for a client that reads slowly
 *     |  PipelineExecutor.writeReplies
 *     v
 *   ANSWERED, and out of the queue
 * </pre>
 *
 * <p>A command may leave this way early. If the router fails or the {@code CommandDeadline} passes, {@code ErrorReplies} chooses
 * an error, and {@code LocalReplies} makes this error the result. If the client has left ({@code AbandonDetector}) or does not read
 * ({@code SlowClientCloser}), {@code CommandCanceller} drops the remaining commands.
 *
 * <h2>Which class owns which state</h2>
 *
 * <p>Only the owner assigns its fields. {@code SessionParts} creates the basic parts of a session, and has no
 * state that changes. Each session has its own objects of these classes:
 *
 * <pre>
 *   ClientConnection     the socket, the parser, and whether the connection is stalled or closing
 *   Login                the user
 *   CommandQueue         the commands by their numbers, and the sums of their sizes
 *   Command              the bytes and the result of one command, and whether it is in flight
 *   CurrentStep          where the step ends, and how many results are missing
 *   CommandDeadline      since when the first command has been waiting
 *   CommandTimer         the uncommitted writes that it has not timed yet
 *   CommandCanceller     from which number on the session has given up
 *   ClientBackpressure   the claim for commands
 *   ReplyMemory          the claim for results and unread replies
 *   StepMemory           the expected size of the step's results, and the step's value limit
 *   QuietGets            the request whose keys are still arriving
 *   RunBuilder           the run in flight, and how long the next run may be
 *   OpenTransaction      the InteractiveTransaction between "begin" and "commit"
 *   ClientWait           the transaction that waits for a change, and its claim
 *   SoloCommands         the client's KeyListing, watch and hold
 * </pre>
 *
 * <p>All sessions share the {@code ClientServices}:
 *
 * <pre>
 *   ClientLimit          which connections are served
 *   ClientMemory         the budgets for commands and results, and the UnawaitedWrites
 *   ClientTransactions   the coordinator, and the budgets for open and waiting transactions
 *   ClientPause          whether a repartition holds all commands back
 *   ValueLimit           how long the values of recent gats were
 *   StopDetector         when this process last stood still
 *   WatchEventSender     the connections that use "watch"
 *   ClientStats          the counters
 * </pre>
 *
 * <p>{@code ClientPorts} opens the ports. {@code IdleClientCloser} and {@code ClientDrain} close connections through
 * {@code OpenSession}. The node or proxy supplies {@code NodeQueries}, and only a node supplies {@code NodeOnlyCommands}.
 *
 * <p>Only the client loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.gateway.session;
