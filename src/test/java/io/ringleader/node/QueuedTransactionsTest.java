package io.ringleader.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.store.command.Vote;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two clients of one node send transactions for the same keys. */
class QueuedTransactionsTest extends SessionHarness {
    private final String transaction =
            TextClient.transaction("delete " + key + "\r\ndelete " + other + "\r\n") + "\r\n";
    private final ClientSide.Client second = side.client();

    private long attempts() {
        long[] attempts = {0};
        side.coordinator.report((name, value) -> attempts[0] += name.equals("attempts") ? value : 0);
        return attempts[0];
    }

    @Test
    void theSecondTransactionBeginsWhenTheFirstIsCommitted() {
        client.says(transaction);
        second.says(transaction);
        assertThat(attempts()).isEqualTo(1);
        for (Asked prepare : List.of(side.next(), side.next())) {
            side.vote(prepare, Vote.YES);
        }
        assertThat(attempts()).isEqualTo(2);
    }

    @Test
    void theSecondTransactionDoesNotWaitForAPartitionThatIsSilent() {
        client.says(transaction);
        second.says(transaction);
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS + 20);
        assertThat(attempts()).isEqualTo(2);
    }

    /** The client may have given up long ago, and may have written newer values at another node. */
    @Test
    void aQueuedTransactionDoesNotBeginAfterALongPauseOfTheProcess() {
        client.says(transaction);
        second.says(transaction);
        side.process.standStill(2 * ClientSide.COMMAND_TIMEOUT_MILLIS * 1_000_000);
        side.world.runMillis(2 * ClientSide.COMMAND_TIMEOUT_MILLIS + 20);
        assertThat(second.heard()).contains("not applied");
        assertThat(attempts()).isEqualTo(1);
    }
}
