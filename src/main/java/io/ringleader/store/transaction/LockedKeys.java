package io.ringleader.store.transaction;

import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.command.TransactionCommands;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys that a transaction locks in one partition.
 *
 * @param changed the hashes of the keys that the transaction may change. Reads wait only for these keys
 */
public record LockedKeys(int count, List<Long> changed) {
    /** Returns the most that this PREPARE or RUN can lock. Each command of a run counts as a key. */
    public static LockedKeys of(CommandReader entry) {
        int from = TransactionCommands.partsAt(entry.buffer(), entry.valueOffset());
        int length = entry.position() - from;
        if (entry.op() == Op.PREPARE) {
            return ofParts(entry.buffer(), from, length);
        }
        List<Long> changed = new ArrayList<>();
        int count = 0;
        for (CommandReader command = new CommandReader().reset(entry.buffer(), from, length); command.next(); count++) {
            if (command.op() != Op.GET) {
                changed.add(command.keyHash());
            }
        }
        return new LockedKeys(count, changed);
    }

    static LockedKeys ofParts(byte[] buffer, int from, int length) {
        List<Long> changed = new ArrayList<>();
        int count = 0;
        for (PartReader part = new PartReader().reset(buffer, from, length); part.next(); count++) {
            if (part.changes()) {
                changed.add(part.hash());
            }
        }
        return new LockedKeys(count, changed);
    }
}
