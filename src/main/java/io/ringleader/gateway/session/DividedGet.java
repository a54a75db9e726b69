package io.ringleader.gateway.session;

import io.ringleader.gateway.routing.PartitionStatus;
import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import java.util.stream.IntStream;

/**
 * A {@code get} or a request of {@link QuietGets} whose keys do not fit into the queue together. It has several <i>parts</i>, each
 * of which is a {@link MultiKeyGet}. The first part starts over like any other get. A later part begins when the earlier parts
 * are answered, so it cannot start over. Its key fails if a transaction has changed the key since the first part was last sent.
 *
 * <p>Suppose the first part shows a transaction. Then the transaction was committed before any later part began, so a later part
 * finds its changes. Suppose a later part shows a transaction. Then the transaction was committed before the first part was last
 * sent, so all parts find its changes.
 *
 * <p>Before the first part, the gateway learns the applied index of each partition. Otherwise a transaction that ended long ago
 * at another gateway would seem new, and would fail a later part.
 */
final class DividedGet {
    /** A partition that is down must not stall a get that has no key in it. This limit is below the shortest usual timeout of client libraries. */
    private static final long LEARNING_MAX_NANOS = 400 * Clock.NANOS_PER_MILLI;
    /** Learning takes at most 1 / LEARNING_SHARE of a short command timeout. */
    private static final int LEARNING_SHARE = 4;

    private final ClientServices services;
    private final long learnUntilNanos;
    private boolean hasLearned;

    /** By partition: the highest applied index that this gateway knew when the first part was last sent; null before that. */
    private long[] knownIndexes;
    /** The source of these indexes. A repartition replaces it, because the logs begin again. */
    private PartitionStatus status;
    /** The number of the command behind the last part so far. */
    private long end;

    DividedGet(ClientServices services, Runnable wakeSession, long nowNanos) {
        Marks.reached("a get is divided into parts");
        this.services = services;
        long timeoutNanos = services.memory().commands.maxWaitNanos();
        learnUntilNanos = nowNanos + Math.min(LEARNING_MAX_NANOS, timeoutNanos / LEARNING_SHARE);
        services.transactions().holds.learnIndexes(() -> {
            hasLearned = true;
            wakeSession.run();
        });
    }

    /** Returns for how much longer the first part waits for the indexes. It may begin if the result is not positive. */
    long learningNanos(long nowNanos) {
        return hasLearned ? 0 : learnUntilNanos - nowNanos;
    }

    private void noteIndexes() {
        status = services.router().status;
        knownIndexes = IntStream.range(0, services.router().partitions())
                .mapToLong(status::knownIndex)
                .toArray();
    }

    /** Whether a later part begins with this command. */
    boolean continuesAt(long number) {
        return number == end && knownIndexes != null;
    }

    /** Returns the get for the commands from {@code first} up to {@code partEnd}. */
    MultiKeyGet addPart(CommandQueue queue, long first, long partEnd) {
        boolean isLater = continuesAt(first);
        end = partEnd;
        if (!isLater) {
            return new MultiKeyGet(first, (int) (partEnd - first), this::noteIndexes);
        }
        long[] ofKeys = new long[(int) (partEnd - first)];
        for (int key = 0; key < ofKeys.length; key++) {
            ofKeys[key] = status == services.router().status ? knownIndexes[queue.get(first + key).partition] : -1;
        }
        return MultiKeyGet.laterPart(first, ofKeys);
    }
}
