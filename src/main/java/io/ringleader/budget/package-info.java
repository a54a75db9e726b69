/**
 * How a node divides its heap, and the limits for all that it holds for a while, such as commands, results and uncommitted entries.
 *
 * <pre>
 * part of the heap   size                                         decided by
 * collector          8 %, at least 8 MiB                          HeapLimits
 * Java and the node  10 MiB                                       HeapLimits
 * budgets            one for each kind of work, and connections   BudgetSizes
 * log                1/17 of the rest                             HeapLimits
 * items              16/17 of the rest                            HeapLimits
 * </pre>
 *
 * <p>Items may also take the part of the budgets that is spare. {@code SpareHeap} then lowers what all budgets together may take.
 * A cache is always full, so its budgets keep their room.
 *
 * <p>The heap is decided in these steps:
 *
 * <ol>
 *   <li><b>Before Java starts,</b> {@code Launch} chooses its size: from {@code -m} and the {@code HeapNote} of the last run, or as
 *       a share of the memory of the {@code Machine}. It tells the node its choice by a {@code Sizing}.
 *   <li><b>At the start,</b> {@code ResourceFit} lets {@code HeapLimits} lower the configured limits until they fit. {@code HeapFit}
 *       tells the operator which heap would be enough. {@code ItemHeap} ends a node whose stored items do not fit.
 *   <li><b>While the node serves,</b> each holder claims bytes from a {@code Budget} before it uses them, and the {@code Ledger} lists
 *       the budgets. {@code Regions} computes how much heap an array takes. {@code Pace} notices a connection that holds memory without
 *       making progress.
 *   <li><b>Items have no budget,</b> because all replicas must agree on what fits. {@code StoreMemory} measures a partition, and
 *       {@code StoreHeap} reports the sizes of the node. From such reports, the {@code MemoryShares} of a leader computes the limit
 *       that goes into each entry. {@code PeakSizes} asks for snapshots, so that a restart needs no more heap than the node has.
 * </ol>
 *
 * <p>A proxy has only budgets, see {@code ProxyOptions}. Before a restore, {@code Footprint} predicts the heap of the items.
 */
package io.ringleader.budget;
