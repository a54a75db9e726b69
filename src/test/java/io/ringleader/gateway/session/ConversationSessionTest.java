package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.Vote;
import org.junit.jupiter.api.Test;

/** Tests transactions from begin to commit in the session of one client. The test answers for the partitions. */
class ConversationSessionTest extends SessionHarness {
    /** Slightly less than the largest value that a {@link ClientSide} accepts. */
    private static final int LARGE_BYTES = 7_900;

    private static final String TOO_LARGE = "SERVER_ERROR transaction too large\r\n";

    private static String set(String key, int valueBytes, String noreply) {
        return "set " + key + " 0 0 " + valueBytes + noreply + "\r\n" + "x".repeat(valueBytes) + "\r\n";
    }

    @Test
    void mostCommandsOfATransactionWaitInTheInput() {
        client.says("begin\r\nget " + key + "\r\n" + set(other, LARGE_BYTES, "").repeat(20));
        assertThat(client.unreadBytes()).isGreaterThan(12 * LARGE_BYTES);
        side.answer(side.next(), Result.MISS);
        assertThat(client.heard()).isEqualTo("OK\r\nEND\r\n" + "STORED\r\n".repeat(20));
    }

    @Test
    void theErrorOfAQuietMetaGetEndsTheTransactionAndTheConnection() {
        client.says("begin\r\nmg " + key + " v q\r\nmg " + key + " v\r\nget " + other + "\r\n");
        side.fail(side.next(), Status.REFUSED);
        assertThat(client.heard()).matches("OK\r\nSERVER_ERROR [^\r]*\r\n");
        assertThat(client.closing).isTrue();
    }

    @Test
    void theLimitForAllTransactionsIncludesWaitingCommands() {
        side.client().says("begin\r\nget " + key + "\r\n" + set(other, LARGE_BYTES, ""));
        assertThat(side.services.transactions().open.usedBytes()).isGreaterThan(LARGE_BYTES);
    }

    @Test
    void aTransactionStopsWhileItsAnswersAreNotRead() {
        client.takesOutput = false;
        int valueBytes = 5_000;
        client.says("begin\r\nget " + other + "\r\n" + set(key, valueBytes, "") + ("get " + key + "\r\n").repeat(40));
        side.answer(side.next(), Result.MISS);
        long heldMaxBytes = side.heldBytes();
        for (int i = 0; i < 20; i++) {
            client.drains();
            heldMaxBytes = Math.max(heldMaxBytes, side.heldBytes());
        }
        assertThat(heldMaxBytes).as("results and unread replies").isLessThan(2 * ClientSide.ANSWERS_MAX_BYTES);
        assertThat(client.heard().split("VALUE")).hasSize(1 + 40);
    }

    @Test
    void aTransactionThatCopiesMuchPausesForOthers() {
        String append = "append " + key + " 0 0 0\r\n\r\n";
        client.says("begin\r\n" + set(key, LARGE_BYTES, "") + append.repeat(3_000));
        assertThat(client.unreadBytes()).as("some commands wait").isPositive();
        side.world.runMillis(10);
        assertThat(client.heard()).isEqualTo("OK\r\n" + "STORED\r\n".repeat(3_001));
    }

    @Test
    void nothingFollowsACommitWithAnUnknownOutcome() {
        client.says("begin\r\n" + set(key, 1, "") + "commit\r\n" + set(key, 2, ""));
        Asked commit = side.next();
        side.fail(commit, Status.TOO_LARGE);
        assertThat(client.heard())
                .startsWith("OK\r\nSTORED\r\nSERVER_ERROR outcome unknown")
                .endsWith("\r\n");
        assertThat(side.asked)
                .extracting(Asked::op)
                .as("the second set is missing")
                .containsExactly(Op.WITHDRAW);
        assertThat(client.closing).isTrue();
    }

    @Test
    void aTooLargeTransactionDoesNotAnswerNoreplyCommands() {
        client.says("begin\r\n");
        for (int i = 0; i < 10; i++) {
            client.says(set(side.key(0, i), LARGE_BYTES, " noreply"));
        }
        client.says("commit\r\n");
        assertThat(client.heard())
                .isEqualTo("OK\r\nCLIENT_ERROR not committed, a command before had an error: " + TOO_LARGE);
    }

    @Test
    void aNodeThatStopsAnswersEveryCommitThatItExecutes() {
        client.says(("begin\r\n" + set(key, 1, "") + "commit\r\n").repeat(2));
        client.session.drain();
        side.vote(side.next(), Vote.YES);
        assertThat(client.heard()).isEqualTo("OK\r\nSTORED\r\nCOMMITTED\r\nOK\r\nSTORED\r\n");
        side.vote(side.next(), Vote.YES);
        assertThat(client.heard()).isEqualTo("COMMITTED\r\n");
        assertThat(client.closing).isTrue();
    }

    @Test
    void noreplyLeavesOutTheAnswersOfATransaction() {
        String set = set(key, 1, "");
        client.says("begin noreply\r\n" + set + "rollback noreply\r\nbegin noreply\r\n" + set
                + "commit noreply\r\nversion\r\n");
        side.vote(side.next(), Vote.YES);
        assertThat(client.heard()).isEqualTo("STORED\r\nSTORED\r\nVERSION 1.2.3\r\n");
        assertThat(client.closing).isFalse();
    }

    @Test
    void nothingFollowsABeginThatWasRefusedWithNoreply() {
        for (int i = 0; i < ClientTransactions.OPEN_MAX; i++) {
            side.client().says("begin\r\n");
        }
        client.says("version\r\nbegin noreply\r\n" + set(key, 1, ""));
        assertThat(client.heard()).isEqualTo("VERSION 1.2.3\r\n");
        assertThat(client.closing).isTrue();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void nothingFollowsARefusedBeginEvenIfItArrivesLater() {
        for (int i = 0; i < ClientTransactions.OPEN_MAX; i++) {
            side.client().says("begin\r\n");
        }
        client.says("begin\r\n");
        assertThat(client.heard()).isEqualTo("SERVER_ERROR busy, too many transactions are open\r\n");
        assertThat(client.closing).isTrue();
    }

    @Test
    void aFailedCommitWithNoreplyClosesTheConnection() {
        client.says("begin\r\nincr " + key + " x noreply\r\ncommit noreply\r\n" + set(other, 1, ""));
        assertThat(client.heard()).isEqualTo("OK\r\n");
        assertThat(client.closing).isTrue();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void aSecondBeginWithNoreplyForbidsTheCommit() {
        client.says("begin\r\nbegin noreply\r\ncommit\r\n");
        assertThat(client.heard())
                .isEqualTo("OK\r\nCLIENT_ERROR not committed, a command before had an error:"
                        + " CLIENT_ERROR cannot be in a transaction\r\n");
    }
}
