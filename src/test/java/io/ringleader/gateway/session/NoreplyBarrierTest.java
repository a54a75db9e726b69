package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Client;
import io.ringleader.node.SessionHarness;
import org.junit.jupiter.api.Test;

/** Tests the limits of the wait for another connection's write with {@code noreply}. */
class NoreplyBarrierTest extends SessionHarness {
    private final Client writer = side.client();

    /** The write stays in the queue, because its client does not read the replies to earlier commands. */
    private void leaveWriteInQueue() {
        writer.takesOutput = false;
        writer.says(("get " + other + "\r\n").repeat(8) + "delete " + key + " noreply\r\n");
        side.answerAll(asked -> {
            byte[] value = ClientSide.value(other, 8_000);
            side.respond(BatchResult.ok(asked.request().id(), 1, value));
        });
    }

    @Test
    void theWaitIsAPartOfTheTimeout() {
        leaveWriteInQueue();
        client.says("get " + key + "\r\n");
        assertThat(side.asked).isEmpty();
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 100);
        assertThat(client.heard()).startsWith("SERVER_ERROR not read");
    }

    @Test
    void aClientThatReadsNoRepliesDelaysOtherClientsOnlyForOneTimeout() {
        leaveWriteInQueue();
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 1);
        assertThat(writer.closing).isFalse();
        client.says("get " + key + "\r\n");
        assertThat(side.asked).hasSize(1);
    }

    @Test
    void theWaitEndsIfTheWriteIsDropped() {
        leaveWriteInQueue();
        client.says("get " + key + "\r\n");
        writer.disappears();
        assertThat(side.asked).hasSize(1);
    }
}
