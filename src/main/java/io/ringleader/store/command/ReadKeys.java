package io.ringleader.store.command;

import java.util.Arrays;

/**
 * The keys of a batch of reads. Finds out which of them may be changed by log entries that are not applied yet. Keys
 * are compared by their hashes, so a collision only makes a read slower. This class is not thread-safe.
 */
public final class ReadKeys {
    private final CommandReader commands = new CommandReader();
    private final byte[] reads;
    /** Sorted. Null until an entry with keys is searched, because there often is no such entry. */
    private long[] hashes;

    /** For each hash, whether an entry names it. */
    private boolean[] named;

    private boolean isAnyNamed;
    private boolean areAllNamed;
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
        } catch (MalformedBytesException _) {
            return null;
        }
        return keys;
    }

    /** Returns how many keys of entries were compared with these keys so far. */
    public int searched() {
        return searched;
    }

    /** Returns whether a searched entry may change or lock any of the keys. */
    public boolean mayAnyChange() {
        return areAllNamed || isAnyNamed;
    }

    /** Returns whether a searched entry may change or lock the key of the read at which the reader is placed. */
    public boolean mayChange(CommandReader read) {
        return areAllNamed || (isAnyNamed && named[Arrays.binarySearch(hashes, hashOfKey(read))]);
    }

    /**
     * Notes the keys that the commands of this valid {@link CommandBatch} may change or lock. The time stamp of the
     * batch may also make items expire, which the caller must check.
     */
    public void search(byte[] batch, int offset, int length) {
        int headerBytes = CommandBatch.headerBytes(batch, offset);
        commands.reset(batch, offset + headerBytes, length - headerBytes);
        while (commands.next()) {
            switch (commands.op()) {
                case Op.PREPARE -> searchParts(batch);
                case Op.RUN -> searchRun(batch);
                // The end of a transaction changes only locked keys. The read finds the lock if the PREPARE or RUN is
                // applied. Otherwise this class finds the key in that entry.
                case Op.COMMIT, Op.ABORT, Op.WITHDRAW -> {}
                case Op.SETTLE, Op.FORGET, Op.HOLD, Op.RAISE_CAS, Op.RING, Op.DIGEST -> {}
                default -> {
                    areAllNamed |= commands.keyLength() == 0; // such as flush_all
                    note(hashOfKey(commands));
                }
            }
        }
        commands.release();
    }

    private void searchParts(byte[] batch) {
        int from = TransactionCommands.partsAt(batch, commands.valueOffset());
        PartReader parts = new PartReader().reset(batch, from, commands.position() - from);
        while (parts.next()) {
            note(parts.hash());
        }
    }

    private void searchRun(byte[] batch) {
        int from = TransactionCommands.partsAt(batch, commands.valueOffset());
        CommandReader run = new CommandReader().reset(batch, from, commands.position() - from);
        while (run.next()) {
            note(hashOfKey(run));
        }
    }

    private void note(long hash) {
        if (hashes == null) {
            hashes = new long[count];
            named = new boolean[count];
            CommandReader own = new CommandReader().reset(reads, 0, reads.length);
            for (int i = 0; own.next(); i++) {
                hashes[i] = hashOfKey(own);
            }
            Arrays.sort(hashes);
        }
        searched++;
        int place = Arrays.binarySearch(hashes, hash);
        if (place >= 0) {
            named[place] = true;
            isAnyNamed = true;
        }
    }

    private static long hashOfKey(CommandReader command) {
        return Hash64.hash(command.buffer(), command.keyOffset(), command.keyLength());
    }
}
