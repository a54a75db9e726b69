package io.ringleader.gateway.session;

import static io.ringleader.node.ClientSide.COMMAND_TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.Result;
import org.junit.jupiter.api.Test;

/** A read waits in one pause. Its first try ends in the next pause, and shows that another try is needed. */
class ClientPauseTest extends SessionHarness {
    private static final long TRY_MILLIS = 200;

    private void needAnotherTryAfterAPauseOf(long millis) {
        ClientPause pause = side.services.pause();
        pause.begin();
        client.says("mg " + key + " v\r\n");
        side.world.runMillis(millis);
        side.loop.execute(pause::end);
        Asked first = side.next();
        pause.begin();
        side.world.runMillis(TRY_MILLIS);
        side.respond(BatchResult.ok(first.request().id(), 1, new byte[] {Result.NEEDS_LOG, 0, 1, 'k', 0, 0, 0, 0}));
    }

    @Test
    void aCommandWhoseTimeIsOverDoesNotWaitForTheEndOfAPause() {
        needAnotherTryAfterAPauseOf(COMMAND_TIMEOUT_MILLIS - TRY_MILLIS / 2);

        assertThat(client.heard()).contains("the time for this command is over");
    }

    @Test
    void aCommandThatHasTimeLeftWaitsForTheEndOfAPause() {
        needAnotherTryAfterAPauseOf(TRY_MILLIS);

        assertThat(client.heard()).isEmpty();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void noCommandBeginsInAPauseBehindACommandWhoseTimeIsOver() {
        needAnotherTryAfterAPauseOf(COMMAND_TIMEOUT_MILLIS - TRY_MILLIS / 2);

        client.says("get " + key + "\r\n");

        assertThat(side.asked).isEmpty();
    }
}
