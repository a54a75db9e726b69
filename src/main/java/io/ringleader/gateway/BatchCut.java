package io.ringleader.gateway;

import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;

/**
 * Where a node cuts a proxy's batch of writes: before the command whose result may exceed the limit. The answer to a cut batch
 * looks like a stop at a locked key, so the proxy applies the same rule to tell the two apart.
 *
 * @param resultMaxBytes the limit for the results of a batch, unless the batch has only one command
 */
public record BatchCut(long resultMaxBytes, int itemMaxBytes) {
    /** The batches of nodes are not cut. */
    public static final BatchCut NEVER = new BatchCut(Long.MAX_VALUE, 0);

    /** The largest result, apart from its key and value. For example, the result of {@code ma n} has 39 bytes. */
    public static final int RESULT_BYTES = 40;

    /** Arithmetic may have the option VALUE, too, but returns only a number. */
    public static boolean returnsValue(CommandReader command) {
        return command.op() == Op.GET
                || command.op() == Op.GAT
                || (command.op() == Op.FETCH && command.has(Options.VALUE));
    }

    /** Returns how many bytes of key and value the result of a plain command can have. */
    public long returnedBytes(CommandReader command) {
        return command.keyLength() + (returnsValue(command) ? Math.min(command.valueLimit(), itemMaxBytes) : 0L);
    }

    /** Returns whether a node passes on at most {@code count} of these plain commands. Advances the reader. */
    public boolean cutsAfter(int count, CommandReader commands) {
        long resultBytes = 0;
        for (int i = 0; i <= count && commands.next(); i++) {
            resultBytes += RESULT_BYTES + returnedBytes(commands);
        }
        return count > 0 && resultBytes > resultMaxBytes;
    }
}
