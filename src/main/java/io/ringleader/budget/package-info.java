/**
 * Limits for all that a node holds for a while, such as commands, results and uncommitted entries. Each kind has a
 * {@link io.ringleader.budget.Budget}, and a {@link io.ringleader.budget.Ledger} lists the budgets of a node.
 *
 * <p>Read {@code Budget} first, then {@code SpareHeap}, which all budgets share.
 * {@code Pace} notices a connection that holds memory without making
 * progress. {@code Regions} computes how much heap an array takes, and {@code ItemHeap} notices that the data of a node
 * does not fit into the heap.
 */
package io.ringleader.budget;
