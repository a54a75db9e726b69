package io.ringleader.store;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Result;
import io.ringleader.store.execute.ResultWriter;
import io.ringleader.store.execute.StoreCounters;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.Items;
import io.ringleader.store.transaction.LockBans;
import io.ringleader.store.transaction.Transactions;

/**
 * Decides what happens to a plain command whose key a transaction has locked. Usually the batch stops before the
 * command, and its sender tries again later. If the lock is too old, the command gets {@link Result#LOCKED}.
 */
final class LockConflicts {
    private final Items items;
    private final Transactions transactions;
    private final ControlCommands control;
    private final StoreCounters counters;

    LockConflicts(Items items, Transactions transactions, ControlCommands control, StoreCounters counters) {
        this.items = items;
        this.transactions = transactions;
        this.control = control;
        this.counters = counters;
    }

    boolean blocksWrite(CommandReader command) {
        return transactions.hasLocks() && transactions.blocksWrite(hashOfKey(command));
    }

    boolean blocksRead(CommandReader command, Item item, long sinceIndex) {
        return transactions.hasLocks() && transactions.blocksRead(command.keyHash(), item != null, sinceIndex);
    }

    /**
     * Ends a batch of writes that has reached a blocked command. No later write of the batch is executed, because it must
     * not take effect before the blocked command. After a refusal, the sender decides whether the later writes may run.
     *
     * @param answeredBefore how many commands come before the blocked command
     */
    AppliedEntry waitOrRefuse(int channelId, CommandReader command, int answeredBefore, ByteWriter results) {
        int answered = answeredBefore;
        do {
            if (ControlCommands.includes(command)) {
                control.execute(command, results);
            } else if (!blocksWrite(command)) {
                break;
            } else if (mayWait(command, items.timeMillis())) {
                transactions.bans().await(channelId, hashOfKey(command), items.timeMillis());
                if (isReadOfOldProxy(command)) {
                    transactions.reserveForOldProxy(command.keyHash());
                }
                counters.count(Counter.WAITS_FOR_LOCKS);
                return AppliedEntry.stoppedAtLock(answered, hashOfKey(command));
            } else {
                ResultWriter.code(results, Result.LOCKED);
            }
            answered++;
        } while (command.next());
        return AppliedEntry.executed(answered);
    }

    /** No command of a client puts such a read into the log. */
    private static boolean isReadOfOldProxy(CommandReader command) {
        return command.op() == Op.FETCH && command.options() == Options.UNSEEN;
    }

    /** Stops a batch of reads before a blocked read, or refuses only this read. */
    void waitOrRefuse(CommandReader command, long nowMillis, ServedReads served) {
        if (mayWait(command, Math.max(nowMillis, items.timeMillis()))) {
            counters.count(Counter.WAITS_FOR_LOCKS);
            served.stopAtLock(command.keyHash());
        } else {
            served.refuse(Result.LOCKED);
        }
    }

    private boolean mayWait(CommandReader command, long nowMillis) {
        return nowMillis < transactions.waitUntilMillis(hashOfKey(command));
    }

    private static long hashOfKey(CommandReader command) {
        return Op.isFlush(command.op()) ? LockBans.ALL_KEYS : command.keyHash();
    }
}
