package io.ringleader.gateway.session;

import static io.ringleader.node.ClientSide.COMMAND_TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.Result;
import org.junit.jupiter.api.Test;

/** The first try of a read ends in a pause, and shows that another try is needed. */
class ClientPauseTest extends SessionHarness {
    private static final long PAUSE_MILLIS = 200;

    private void needAnotherTryAfter(long millis) {
        client.says("mg " + key + " v\r\n");
        Asked first = side.next();
        side.world.runMillis(millis);
        side.asked.clear();
        side.services.pause().begin();
        side.respond(BatchResult.ok(first.request().id(), 1, new byte[] {Result.NEEDS_LOG, 0, 1, 'k', 0, 0, 0, 0}));
        side.world.runMillis(PAUSE_MILLIS);
    }

    @Test
    void aCommandWhoseTimeIsOverDoesNotWaitForTheEndOfAPause() {
        needAnotherTryAfter(COMMAND_TIMEOUT_MILLIS - PAUSE_MILLIS / 2);

        assertThat(client.heard()).contains("the time for this command is over");
    }

    @Test
    void aCommandThatHasTimeLeftWaitsForTheEndOfAPause() {
        needAnotherTryAfter(PAUSE_MILLIS);

        assertThat(client.heard()).isEmpty();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void noCommandBeginsInAPauseBehindACommandWhoseTimeIsOver() {
        needAnotherTryAfter(COMMAND_TIMEOUT_MILLIS - PAUSE_MILLIS / 2);

        client.says("get " + key + "\r\n");

        assertThat(side.asked).isEmpty();
    }
}
