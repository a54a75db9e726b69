package io.ringleader.gateway.routing;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.routing.Batch.Waiting;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Takes commands out of one {@link Batch}, and makes new batches of such commands. Suppose a command waits for a lock: it leaves
 * its batch, so that other clients need not wait. {@link DeferredCommands} decides which commands leave, and when they are sent.
 *
 * <p>The flags say how the batch was made. They are all false for a batch of new commands.
 */
final class BatchSplitter {
    /** A command that has left its batch. */
    record Command(Waiting waiting, byte[] bytes, long pausedUntilNanos) {
        static final long NO_PAUSE = Long.MIN_VALUE;

        ResultHandler client() {
            return waiting.handler();
        }

        long keyHash() {
            return waiting.keyHash();
        }

        long askedNanos() {
            return waiting.askedNanos();
        }

        long resultBytes() {
            return waiting.resultBytes();
        }
    }

    private final Batch batch;

    /** Whether the batch consists of {@link DeferredCommands}. */
    boolean isDeferred;
    /** Whether this deferred batch begins with the key at which the last batch of its channel has stopped. */
    boolean isRetry;
    /** Whether this deferred batch has writes such as {@code gat}, whose results may be large. */
    boolean returnsLargeValues;
    /** Whether the commands were sent before, in a batch that the partition has answered in part. */
    boolean isRest;
    /** Whether the batch has no commands, and only {@linkplain PartitionQueue#clearChannel clears its channel}. */
    boolean clearsChannel;

    BatchSplitter(Batch batch) {
        this.batch = batch;
    }

    // ---- commands leave the batch

    /** Returns the handlers that have such an unanswered command. */
    Set<ResultHandler> clientsOf(Predicate<Waiting> isSought) {
        Set<ResultHandler> clients = new HashSet<>();
        for (Waiting each : batch.unanswered()) {
            if (isSought.test(each)) {
                clients.add(each.handler());
            }
        }
        return clients;
    }

    /** Removes the first unanswered command, which is at [from, to). The caller must drop its bytes. */
    Command takeFirst(int from, int to, long pausedUntilNanos) {
        return new Command(batch.advance(), Arrays.copyOfRange(batch.bytes, from, to), pausedUntilNanos);
    }

    /** Removes and returns these commands. */
    List<Command> takeCommands(Predicate<Waiting> isTaken) {
        require(
                !batch.attempts.hasOpenRequest() && !(batch.queue.write && batch.attempts.uncertain),
                "only commands without an effect leave their batch");
        List<Command> taken = new ArrayList<>();
        List<Waiting> kept = new ArrayList<>();
        ByteWriter keptBytes = new ByteWriter();
        keptBytes.putBytes(batch.bytes, 0, batch.queue.headerBytes());
        CommandReader cursor = batch.commands();
        for (Waiting each : batch.unanswered()) {
            int start = cursor.position();
            cursor.next();
            if (isTaken.test(each)) {
                taken.add(
                        new Command(each, Arrays.copyOfRange(batch.bytes, start, cursor.position()), Command.NO_PAUSE));
            } else {
                keptBytes.putBytes(batch.bytes, start, cursor.position() - start);
                kept.add(each);
            }
        }
        batch.keepOnly(kept, keptBytes.toByteArray());
        return taken;
    }

    /** Moves these commands into a new batch, and returns the new batch. */
    Batch takeOut(Predicate<Waiting> isTaken, RouterSettings settings) {
        Batch taken = batchOf(batch.queue, takeCommands(isTaken), settings);
        taken.aside.isRest = true;
        return taken;
    }

    // ---- new batches

    /** Returns a sealed batch of these commands. */
    static Batch batchOf(PartitionQueue queue, List<Command> commands, RouterSettings settings) {
        Batch batch = new Batch(queue);
        int length = queue.headerBytes()
                + commands.stream().mapToInt(each -> each.bytes.length).sum();
        ByteWriter out = new ByteWriter(length);
        if (queue.write) {
            CommandBatch.begin(out);
        }
        for (Command command : commands) {
            out.putBytes(command.bytes, 0, command.bytes.length);
            batch.add(command.waiting, command.askedNanos() + settings.commandTimeoutNanos());
        }
        batch.onGrown(length, commands.stream().mapToLong(Command::resultBytes).sum());
        batch.seal(out.array().length == length ? out.array() : out.toByteArray());
        return batch;
    }

    /** Returns a batch that {@link #clearsChannel}. */
    static Batch emptyBatch(PartitionQueue queue, int channel, long nowNanos, RouterSettings settings) {
        Batch batch = batchOf(queue, List.of(), settings);
        batch.limitTime(nowNanos + settings.commandTimeoutNanos());
        batch.useChannel(channel);
        batch.aside.clearsChannel = true;
        return batch;
    }

    void markDeferred(boolean hasLargeValues) {
        isDeferred = true;
        returnsLargeValues = hasLargeValues;
    }

    void markRetry(int stoppedChannel) {
        isRetry = true;
        batch.useChannel(stoppedChannel);
    }
}
