/**
 * A partition as a participant of two-phase commit. Begin with {@link io.ringleader.store.transaction.Transactions}, which
 * locks keys and votes. The other classes have these jobs:
 *
 * <pre>
 *   find the vote         Conditions, Updates, PreparedLimit
 *   remember the vote     TransactionRecord, TransactionRecords, TransactionSnapshot, FieldReader
 *   change the items      ItemChanges
 *   locks                 KeyLocks, LockQueue, LockBans
 *   pipelines             RunExecutor
 *   gets of several keys  LastChanges
 *   for coordinators      Ballot, TransactionView
 *   for the node          Unsettled, LockedKeys, TransactionTally
 * </pre>
 */
package io.ringleader.store.transaction;
