package io.ringleader.store;

import java.util.Arrays;

/**
 * The keys of a batch of reads. Finds out whether a log entry that is not applied yet may change the results. Keys are
 * compared by their hashes, so a collision only makes the reads slower. This class is not thread-safe.
 */
public final class ReadKeys {
    private final CommandReader commands = new CommandReader();
    private final byte[] reads;
    /** Sorted. Null until an entry with keys is searched, because there often is no such entry. */
    private long[] hashes;

    private int count;
    private int searched;

    private ReadKeys(byte[] reads) {
        this.reads = reads;
    }

    /**
     * Returns null if the batch is malformed, or has a {@link Op#LOOK}. The sender of a LOOK may rely on the applied
     * index in the result, so the whole partition must be up to date, and not only the key.
     */
    public static ReadKeys of(byte[] reads) {
        ReadKeys keys = new ReadKeys(reads);
        try {
            for (keys.commands.reset(reads, 0, reads.length); keys.commands.next(); keys.count++) {
                if (keys.commands.op() == Op.LOOK) {
                    return null;
                }
            }
        } catch (MalformedBytesException e) {
            return null;
        }
        return keys;
    }

    /** Returns how many keys of entries were compared with these keys so far. */
    public int searched() {
        return searched;
    }

    /**
     * Returns whether a command of this valid {@link CommandBatch} may change or lock one of the keys. The time stamp of
     * the batch may also make items expire, which the caller must check.
     */
    public boolean mayBeChangedBy(byte[] batch, int offset, int length) {
        int headerBytes = CommandBatch.headerBytes(batch, offset);
        commands.reset(batch, offset + headerBytes, length - headerBytes);
        while (commands.next()) {
            if (mayBeChangedByCommand(batch)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayBeChangedByCommand(byte[] batch) {
        return switch (commands.op()) {
            case Op.PREPARE -> isInParts(batch);
            case Op.RUN -> isInRun(batch);
            // The end of a transaction changes only locked keys. The read finds the lock if the PREPARE or RUN is
            // applied. Otherwise the caller finds the key in that entry.
            case Op.COMMIT, Op.ABORT, Op.WITHDRAW -> false;
            case Op.SETTLE, Op.FORGET, Op.HOLD, Op.RAISE_CAS, Op.RING, Op.DIGEST -> false;
            // Any other command without a key, such as flush_all, may change every key.
            default -> commands.keyLength() == 0 || contains(hashOfKey(commands));
        };
    }

    private boolean isInParts(byte[] batch) {
        int from = TransactionCommands.partsAt(batch, commands.valueOffset());
        PartReader parts = new PartReader().reset(batch, from, commands.position() - from);
        while (parts.next()) {
            if (contains(parts.hash())) {
                return true;
            }
        }
        return false;
    }

    private boolean isInRun(byte[] batch) {
        int from = TransactionCommands.partsAt(batch, commands.valueOffset());
        CommandReader run = new CommandReader().reset(batch, from, commands.position() - from);
        while (run.next()) {
            if (contains(hashOfKey(run))) {
                return true;
            }
        }
        return false;
    }

    private boolean contains(long hash) {
        if (hashes == null) {
            hashes = new long[count];
            CommandReader own = new CommandReader().reset(reads, 0, reads.length);
            for (int i = 0; own.next(); i++) {
                hashes[i] = hashOfKey(own);
            }
            Arrays.sort(hashes);
        }
        searched++;
        return Arrays.binarySearch(hashes, hash) >= 0;
    }

    private static long hashOfKey(CommandReader command) {
        return Hash64.hash(command.buffer(), command.keyOffset(), command.keyLength());
    }
}
