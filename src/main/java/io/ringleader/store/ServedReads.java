package io.ringleader.store;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Result;
import io.ringleader.store.execute.ResultWriter;
import io.ringleader.store.execute.WriteExecutor;
import io.ringleader.store.item.Item;
import io.ringleader.store.transaction.LastChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** What a store has done with one batch of reads. It no longer changes after the store has returned it. */
public final class ServedReads {
    /**
     * An answered read with {@code Options.WATCH}. Its item expires or is flushed after {@code dueInMillis}.
     *
     * @param again a command that repeats the read
     */
    public record Watched(long keyHash, long missedChances, long readId, long dueInMillis, byte[] again) {}

    private final LastChanges lastChanges;
    private final boolean hasChanges;
    private final long[] changes;
    private final long[] writers;
    private final ByteWriter results;
    private final long maxLength;
    private int answered;
    private int deferred;
    private boolean hasStopped;
    private OptionalLong lockedKey = OptionalLong.empty();
    private List<Watched> watched = List.of();

    ServedReads(LastChanges lastChanges, int commandCount, ByteWriter results, int maxResultBytes) {
        this.lastChanges = lastChanges;
        this.results = results;
        maxLength = (long) results.length() + maxResultBytes;
        hasChanges = !lastChanges.areNone();
        changes = hasChanges ? new long[commandCount] : lastChanges.ofAll();
        writers = hasChanges ? new long[commandCount] : LastChanges.NO_BUCKETS;
    }

    /**
     * Returns how many reads have results, counted from the beginning of the batch; 0 if the first read must wait for a
     * time stamp, a read index or a transaction.
     */
    public int answered() {
        return answered;
    }

    /** Returns how many of the results are {@link Result#DEFERRED}. */
    public int deferred() {
        return deferred;
    }

    /** Returns the hash of the key at which the batch has stopped, if it waits for a transaction. */
    public OptionalLong lockedKey() {
        return lockedKey;
    }

    /**
     * For each answered read, returns the index of the last entry in which a transaction changed its key. The index may
     * be too high, see {@link LastChanges}. If the array has only one element, this index is valid for all reads.
     */
    public long[] changes() {
        return changes;
    }

    /** Like {@link #changes}, with a hash of each of these transactions; empty if no transaction has changed any key. */
    public long[] writers() {
        return writers;
    }

    /** Moves the reader to the next read, and notes the last change of its key. Returns false at the end, or after a stop. */
    boolean next(CommandReader command) {
        if (hasStopped || !command.next()) {
            return false;
        }
        if (hasChanges) {
            long hash = command.keyHash();
            changes[answered] = lastChanges.of(hash);
            writers[answered] = lastChanges.writerOf(hash);
        }
        return true;
    }

    /** Returns whether the result fits into the limit, together with the {@link #changes}. The first result always fits. */
    boolean hasRoomFor(CommandReader command, Item item) {
        long resultBytes = item == null ? 1 : WriteExecutor.resultBytes(command, item);
        long changeBytes = hasChanges ? (answered + 1L) * 2 * Long.BYTES : 0;
        return answered == 0 || results.length() + resultBytes + changeBytes <= maxLength;
    }

    public List<Watched> watched() {
        return watched;
    }

    void watch(CommandReader read, long dueInMillis) {
        ByteWriter again = new ByteWriter();
        new ItemCommand()
                .fetch()
                .with(read.options() & (Options.UNSEEN | Options.VALUE))
                .watch(0, 0)
                .writeTo(again, read.buffer(), read.keyOffset(), read.keyLength());
        watched = watched.isEmpty() ? new ArrayList<>() : watched;
        watched.add(new Watched(
                read.keyHash(), Math.max(0, read.delta()), read.initial(), dueInMillis, again.toByteArray()));
    }

    void onAnswered() {
        answered++;
    }

    void deferOrStop(boolean mayDefer) {
        if (mayDefer) {
            ResultWriter.code(results, Result.DEFERRED);
            answered++;
            deferred++;
        } else {
            stop();
        }
    }

    void refuse(byte code) {
        ResultWriter.code(results, code);
        answered++;
    }

    void stopAtLock(long keyHash) {
        lockedKey = OptionalLong.of(keyHash);
        stop();
    }

    void stop() {
        hasStopped = true;
    }
}
