package io.ringleader.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.CommandWriter;
import org.junit.jupiter.api.Test;

class PartitionQueueTest {
    private static final byte[] KEY = {'k'};

    /** Each prepend moves the whole value, so too many of them in one entry would stop the store thread for seconds. */
    @Test
    void aBatchHasAtMostSomeThousandCommands() {
        RouterSettings settings = new RouterSettings(1, 1, 1 << 20, Long.MAX_VALUE, 0);
        PartitionQueue queue = new PartitionQueue(0, true, false, 0);
        int commands = 0;
        while (queue.hasRoomFor(10, 0, settings)) {
            queue.add(out -> CommandWriter.delete(out, KEY, 0, 1), 0, null, 0, 0, 0);
            commands++;
        }
        assertThat(commands).isBetween(1_000, 5_000);
    }
}
