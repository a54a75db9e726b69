package io.ringleader.gateway.session;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.execute.ResultWriter;
import org.junit.jupiter.api.Test;

/** Tests how a session checks the answers to a get of several keys. The test answers for the replicas. */
class MultiKeyGetTest extends SessionHarness {
    private static final long HEARD = 10;

    private final String one = side.key(0, 0);
    private final String two = side.key(1, 0);
    /** In the same partition as {@link #one}. */
    private final String neighbor = side.key(0, 1);

    /** Answers each key of the request with a value of one repeated letter. */
    private void answer(Asked asked, long appliedIndex, long changedAt, String key, String letters, long cas) {
        ByteWriter results = new ByteWriter();
        for (int i = 0; i < asked.request().commandCount(); i++) {
            ResultWriter.value(
                    results,
                    key.getBytes(US_ASCII),
                    0,
                    key.length(),
                    0,
                    cas,
                    letters.getBytes(US_ASCII),
                    0,
                    letters.length());
        }
        side.respond(BatchResult.ok(asked.request().id(), asked.request().commandCount(), results.toByteArray())
                .at(appliedIndex, 0, new long[] {changedAt}));
    }

    private void answer(Asked asked, long appliedIndex, long changedAt, String letter) {
        answer(asked, appliedIndex, changedAt, asked.request().partition() == 0 ? one : two, letter, 1);
    }

    private String values(String first, String second) {
        return "VALUE " + one + " 0 " + first.length() + "\r\n" + first + "\r\nVALUE " + two + " 0 " + second.length()
                + "\r\n" + second + "\r\nEND\r\n";
    }

    /** The node learns that both partitions have applied the entries up to {@link #HEARD}. */
    private void hear() {
        client.says("get " + one + "\r\nget " + two + "\r\n");
        answer(side.next(), HEARD, HEARD, "a");
        answer(side.next(), HEARD, HEARD, "a");
        client.heard();
    }

    @Test
    void withoutTransactionsAGetIsReadOnce() {
        hear();
        client.says("get " + one + " " + two + "\r\n");
        answer(side.next(), HEARD + 5, HEARD, "a");
        answer(side.next(), HEARD + 5, HEARD - 5, "b");
        assertThat(client.heard()).isEqualTo(values("a", "b"));
        assertThat(side.asked).isEmpty();
    }

    @Test
    void allKeysAreReadAgainIfATransactionHasChangedOne() {
        hear();
        client.says("get " + one + " " + two + "\r\n");
        answer(side.next(), HEARD, HEARD, "a");
        answer(side.next(), HEARD + 2, HEARD + 1, "b");
        assertThat(client.heard()).isEmpty();
        answer(side.next(), HEARD + 1, HEARD + 1, "c");
        answer(side.next(), HEARD + 2, HEARD + 1, "b");
        assertThat(client.heard()).as("the first key was changed, too").isEmpty();
        answer(side.next(), HEARD + 1, HEARD + 1, "c");
        answer(side.next(), HEARD + 2, HEARD + 1, "b");
        assertThat(client.heard()).isEqualTo(values("c", "b"));
    }

    /** Answers the first reads of the next request. A transaction has changed their keys in the entry with this index. */
    private void answerWith(long changedAt, String letter, String... keys) {
        ByteWriter results = new ByteWriter();
        for (String key : keys) {
            ResultWriter.value(
                    results, key.getBytes(US_ASCII), 0, key.length(), 0, changedAt, letter.getBytes(US_ASCII), 0, 1);
        }
        side.respond(BatchResult.ok(side.next().request().id(), keys.length, results.toByteArray())
                .at(changedAt, 0, new long[] {changedAt}));
    }

    @Test
    void keysThatArriveInOneAnswerAreReadOnce() {
        hear();
        client.says("get " + one + " " + neighbor + "\r\n");
        answerWith(HEARD + 1, "b", one, neighbor);
        assertThat(client.heard()).isEqualTo(valuesOfNeighbors("b"));
        assertThat(side.asked).isEmpty();
    }

    @Test
    void keysOfOnePartitionThatArriveInTwoAnswersAreReadAgain() {
        hear();
        client.says("get " + one + " " + neighbor + "\r\n");
        answerWith(HEARD, "a", one);
        answerWith(HEARD + 1, "b", neighbor);
        assertThat(client.heard()).isEmpty();
        answerWith(HEARD + 2, "c", one, neighbor);
        assertThat(client.heard()).isEqualTo(valuesOfNeighbors("c"));
    }

    private String valuesOfNeighbors(String letter) {
        return values(letter, letter).replace("VALUE " + two + " ", "VALUE " + neighbor + " ");
    }

    @Test
    void anUnknownPartitionCostsOneMoreRead() {
        for (int readings : new int[] {2, 1}) {
            client.says("get " + one + " " + two + "\r\n");
            for (int reading = 0; reading < readings; reading++) {
                assertThat(client.heard()).isEmpty();
                answer(side.next(), HEARD, HEARD, "a");
                answer(side.next(), HEARD, HEARD, "b");
            }
            assertThat(client.heard()).isEqualTo(values("a", "b"));
        }
    }

    @Test
    void keysThatNoTransactionHasChangedAreReadOnce() {
        hear();
        client.says("get " + one + " " + two + "\r\n");
        answer(side.next(), 0, 0, "a");
        answer(side.next(), 0, 0, "b");
        assertThat(client.heard()).isEqualTo(values("a", "b"));
    }

    @Test
    void aLaterReadNeverShowsAnOlderValue() {
        hear();
        client.says("get " + one + " " + two + "\r\nget " + one + "\r\n");
        answer(side.next(), HEARD, HEARD, "a");
        answer(side.next(), HEARD + 1, HEARD + 1, "b");
        Asked again = side.next();
        assertThat(again.request().commandCount())
                .as("the key is read again for both gets")
                .isEqualTo(2);
        answer(again, HEARD + 1, HEARD, "c");
        answer(side.next(), HEARD + 1, HEARD + 1, "b");
        assertThat(client.heard()).isEqualTo(values("c", "b") + "VALUE " + one + " 0 1\r\nc\r\nEND\r\n");
    }

    @Test
    void aChangeAfterAPartWasSentEndsTheAnswerWithAnError() {
        hear();
        String large = "x".repeat(ClientSide.ANSWERS_MAX_BYTES - 100);
        client.says("get " + one + " " + two + "\r\n");
        answer(side.next(), HEARD, HEARD, large);
        answer(side.next(), HEARD, HEARD, large);
        assertThat(client.heard())
                .as("the second value has no room")
                .startsWith("VALUE " + one)
                .doesNotContain(two);
        answer(side.next(), HEARD + 1, HEARD + 1, two, large, 2);
        assertThat(client.heard()).startsWith("SERVER_ERROR not read: a key has changed");
    }

    @Test
    void aChangeAfterAPartWasSentIsAlsoNoticedInTheShortLogsAfterARepartition() {
        hear();
        String large = "x".repeat(ClientSide.ANSWERS_MAX_BYTES - 100);
        client.says("get " + one + " " + two + "\r\n");
        answer(side.next(), HEARD, HEARD, large);
        side.services.pause().begin();
        answer(side.next(), HEARD, HEARD, large);
        assertThat(client.heard()).startsWith("VALUE " + one);
        assertThat(side.services.pause().checkQuiet()).isTrue();

        side.services.pause().reroute();
        side.services.loop().execute(side.services.pause()::end);
        client.drains();
        answer(side.next(), 2, 0, two, large, 2);

        assertThat(client.heard()).startsWith("SERVER_ERROR not read: a key has changed");
    }

    @Test
    void aRepeatedValueIsAcceptedIfItIsUnchanged() {
        hear();
        String large = "x".repeat(ClientSide.ANSWERS_MAX_BYTES - 100);
        client.says("get " + one + " " + two + "\r\n");
        answer(side.next(), HEARD, HEARD, large);
        answer(side.next(), HEARD, HEARD, large);
        answer(side.next(), HEARD + 1, HEARD + 1, large);
        assertThat(client.heard()).isEqualTo(values(large, large));
    }

    /** The second key has no room, so the result of the third key is forgotten, too. */
    @Test
    void aForgottenValueIsAcceptedAgainIfItIsUnchanged() {
        hear();
        String large = "x".repeat(ClientSide.ANSWERS_MAX_BYTES + 100);
        client.says("get " + one + " " + one + " " + two + "\r\n");
        Asked ofOne = side.next();
        answer(side.next(), HEARD, HEARD, "b");
        answer(ofOne, HEARD, HEARD, large);
        answer(side.next(), HEARD, HEARD, large);
        answer(side.next(), HEARD + 1, HEARD + 1, "b");
        assertThat(client.heard()).endsWith("\r\nb\r\nEND\r\n");
    }

    @Test
    void aChangedValueIsRefusedEvenIfTheChangeWasFirstSeenInAnIgnoredResult() {
        hear();
        String large = "x".repeat(ClientSide.ANSWERS_MAX_BYTES + 100);
        client.says("get " + one + " " + two + " " + two + "\r\n");
        // Only the first key has room. The get is accepted when all keys have arrived.
        answer(side.next(), HEARD, HEARD, large);
        answer(side.next(), HEARD, HEARD, "b");
        // The second key is unchanged but has no room again. So the changed value of the last key is ignored.
        ClientSide.fill(side.services.memory().answers);
        ByteWriter both = new ByteWriter();
        byte[] name = two.getBytes(US_ASCII);
        ResultWriter.value(both, name, 0, name.length, 0, 1, new byte[20_000], 0, 20_000);
        ResultWriter.value(both, name, 0, name.length, 0, 2, new byte[1], 0, 1);
        for (int i = 0; i < 2; i++) {
            side.respond(BatchResult.ok(side.next().request().id(), 2, both.toByteArray())
                    .at(HEARD + 1, 0, new long[] {HEARD + 1, HEARD + 1}));
        }

        assertThat(client.heard()).contains("SERVER_ERROR not read: a key has changed");
    }
}
