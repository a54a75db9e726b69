package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.node.Bank;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Client;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.Result;
import org.junit.jupiter.api.Test;

/** Tests what happens to the commands that a client has sent behind a command that fails or ends the connection. */
class SessionInputTest extends SessionHarness {
    /** Lets a transaction wait for its partition for a long time, while other transactions take all room. */
    private void fillWithTransactions() {
        side.client().says(Bank.transaction("delete " + key) + "\r\n");
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS + 50);
        ClientSide.exhaust(side.coordinator.budget);
        side.asked.clear();
    }

    @Test
    void nothingFollowsATransactionThatIsRefusedAtOnceWithAnUnknownOutcome() {
        fillWithTransactions();
        client.says(Bank.transaction("once name 60", "delete " + key) + "\r\ndelete " + other + "\r\n");
        assertThat(client.heard()).matches("SERVER_ERROR outcome unknown[^\r]*\r\n");
        assertThat(client.closing).isTrue();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void aTransactionWithAnUnknownOutcomeKeepsTheConnectionIfNothingFollows() {
        fillWithTransactions();
        client.says(Bank.transaction("once name 60", "delete " + key) + "\r\n");
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown");
        assertThat(client.closing).isFalse();
    }

    @Test
    void aHalfCommandDoesNotFollowAWriteWithAnUnknownOutcome() {
        client.says("delete " + key + "\r\nset " + other + " 0 0 1\r\n");
        side.fail(side.next(), Status.TOO_LARGE);
        client.says("x\r\n");
        assertThat(client.heard()).matches("SERVER_ERROR outcome unknown[^\r]*\r\n");
        assertThat(side.asked).isEmpty();
    }

    /** The sessions pass a parser on, but never in the middle of a line, a value or a refused value. */
    @Test
    void anUnfinishedRequestDoesNotDisturbAnotherClient() {
        String text = "mn\r\nset a x 0 4\r\nmn\r\n\r\nset a 0 0 2\r\nabcdmn\r\n";
        String whole = client.says(text).heard();
        for (int cut = 1; cut < text.length(); cut++) {
            ClientSide.Client divided = side.client().says(text.substring(0, cut));

            assertThat(client.says("mn\r\n").heard()).isEqualTo("MN\r\n");
            assertThat(divided.says(text.substring(cut)).heard()).isEqualTo(whole);
        }
    }

    @Test
    void aClosingSessionDropsItsInput() {
        client.says("get " + key + "\r\n");
        client.session.end(true);
        client.says("set " + other + " 0 0 9\r\n12345").says("6789\r\nversion\r\nversi");
        assertThat(client.unreadBytes()).isZero();
        side.answer(side.next(), Result.MISS);
        assertThat(client.heard()).isEqualTo("END\r\n");
        assertThat(client.closing).isTrue();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void aDrainingSessionWaitsForTheRestOfARequest() {
        String text = "set " + key + " 0 0 2\r\nab\r\n";
        for (int cut = 1; cut < text.length(); cut++) {
            Client draining = side.client().says(text.substring(0, cut));
            draining.session.drain();
            draining.says(text.substring(cut));
            side.answer(side.next(), Result.STORED);
            assertThat(draining.heard()).isEqualTo("STORED\r\n");
            assertThat(draining.closing).isTrue();
        }
    }

    /** The rest of the command may never come. */
    @Test
    void anEndingSessionDoesNotWaitForTheRestOfACommand() {
        String text = "set " + key + " 0 0 2\r\nab\r\nget " + key + " " + key + "\r\nversion\r\ndelete " + key
                + "\r\nnonsense\r\nget " + key + "\r\nset " + key + " 0 0 9000\r\nabcdef";
        for (int cut = 0; cut <= text.length(); cut++) {
            Client stopped = side.client().says(text.substring(0, cut));
            side.answerAll(asked -> side.answer(asked, asked.request().write() ? Result.STORED : Result.MISS));
            assertThat(stopped.closing).isFalse();
            stopped.session.end(false);
            side.settle();
            assertThat(stopped.closing).as("after " + text.substring(0, cut)).isTrue();
        }
    }
}
