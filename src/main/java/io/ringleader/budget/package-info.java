/**
 * Limits for all that a node holds for a while, such as commands, results and uncommitted entries. Each kind has a
 * {@link io.ringleader.budget.Budget}, and a {@link io.ringleader.budget.Ledger} lists the budgets of a node.
 */
package io.ringleader.budget;
