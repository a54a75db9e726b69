/**
 * Decides whether the answers of a cluster could come from one machine that does one operation at a time. This property
 * is called linearizability (Herlihy and Wing 1990). The check covers all commands of memcached.
 *
 * <p>A {@link io.ringleader.lab.linearizability.HistoryRecorder} records the commands and answers of clients, in the
 * order in which they happen. {@link io.ringleader.lab.linearizability.Checker#check} tries to explain every answer:
 * it looks for a moment at which each operation can have taken effect, between its invocation and its return.
 * {@link io.ringleader.lab.linearizability.MemcachedModel} defines the answers that a correct machine may give.
 *
 * <p>Everything here is a pure function of the history, uses one thread, and shares no code with the rest of
 * Ringleader. With shared code, the checker would share the mistakes of the program that it judges.
 *
 * <p>Read in this order: {@link io.ringleader.lab.linearizability.Operation}, {@link
 * io.ringleader.lab.linearizability.Model}, {@link io.ringleader.lab.linearizability.Search}, {@link
 * io.ringleader.lab.linearizability.KeyState}, {@link io.ringleader.lab.linearizability.MemcachedModel}.
 *
 * <ul>
 *   <li>J. Wing, C. Gong: Testing and Verifying Concurrent Objects. Journal of Parallel and Distributed Computing 17,
 *       1993.
 *   <li>G. Lowe: Testing for Linearizability. Concurrency and Computation: Practice and Experience 29(4), 2017.
 *   <li>A. Horn, D. Kroening: Faster Linearizability Checking via P-Compositionality. FORTE 2015.
 * </ul>
 */
package io.ringleader.lab.linearizability;
