package io.ringleader.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.CommandWriter;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PartitionQueueTest {
    private static final byte[] KEY = {'k'};
    private static final RouterSettings TIMEOUT_5000 = new RouterSettings(5_000, 1, 1 << 20, Long.MAX_VALUE, 0);

    /** Each prepend moves the whole value, so too many of them in one entry would stop the store thread for seconds. */
    @Test
    void aBatchHasAtMostSomeThousandCommands() {
        RouterSettings settings = new RouterSettings(1, 1, 1 << 20, Long.MAX_VALUE, 0);
        PartitionQueue queue = new PartitionQueue(0, 16, true, false, 0);
        int commands = 0;
        while (queue.hasRoomFor(10, 0, settings)) {
            queue.add(out -> CommandWriter.delete(out, KEY, 0, 1), 0, null, 0, 0, 0);
            commands++;
        }
        assertThat(commands).isBetween(1_000, 5_000);
    }

    @Test
    void triesOfGrowingAgeDoNotShortenTheTimeoutOfANewCommand() {
        PartitionQueue queue = new PartitionQueue(0, 16, true, false, 0);
        LongStream.of(5_000, 2_600, 200).forEach(left -> askWithTimeLeft(queue, left));
        queue.endBatch();

        assertThat(queue.sealed).extracting(batch -> batch.deadlineNanos).containsExactly(2_600L, 200L);
    }

    @Test
    void aLateTryGetsItsOwnBatchEvenIfManyBatchesWait() {
        PartitionQueue queue = new PartitionQueue(0, 16, true, false, 0);
        for (int i = 0; i < 20; i++) {
            askWithTimeLeft(queue, 5_000);
            askWithTimeLeft(queue, 200);
        }
        queue.endBatch();

        assertThat(queue.sealed).hasSize(40);
    }

    /** The present time is 0. */
    private static void askWithTimeLeft(PartitionQueue queue, long leftNanos) {
        long sinceNanos = leftNanos - TIMEOUT_5000.commandTimeoutNanos();
        queue.ask(out -> CommandWriter.delete(out, KEY, 0, 1), 10, 0, null, 0, sinceNanos, TIMEOUT_5000);
    }
}
