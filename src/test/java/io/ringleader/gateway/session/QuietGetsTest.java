package io.ringleader.gateway.session;

import static io.ringleader.memcached.BinaryPackets.request;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where a request of quiet gets ends. The test answers for the partitions. */
class QuietGetsTest extends SessionHarness {
    private final Budget commands = side.services.memory().commands;

    private static String quiet(String name) {
        return "mg " + name + " v q\r\n";
    }

    private static String binary(int opcode, String name) {
        return new String(request(opcode, name), ISO_8859_1);
    }

    private int askedKeys() {
        side.settle();
        return side.asked.stream()
                .mapToInt(each -> each.request().commandCount())
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mn\r\n", "version\r\n", "delete k\r\n", "quit\r\n", "nonsense\r\n"})
    void anotherCommandEndsTheRequest(String command) {
        client.says(quiet(key)).says(quiet(other));
        assertThat(askedKeys()).isZero();
        client.says(command);
        assertThat(askedKeys()).isEqualTo(2);
    }

    @Test
    void aSilenceEndsTheRequest() {
        client.says(quiet(key));
        side.world.runMillis(40);
        client.says(quiet(other));
        side.world.runMillis(49);
        assertThat(askedKeys()).isZero();
        side.world.runMillis(1);
        assertThat(askedKeys()).isEqualTo(2);
    }

    @Test
    void inputThatThisProcessHasNotReadYetIsNoSilence() {
        client.says(quiet(key));
        client.hasUnreadInput = true;
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS * 3 / 4);
        assertThat(askedKeys()).isZero();
    }

    @Test
    void aClientThatKeepsSendingKeysGetsAnswersBeforeItsTimeout() {
        for (long millis = 0; millis < ClientSide.COMMAND_TIMEOUT_MILLIS / 2 + 80; millis += 40) {
            client.says(quiet(key));
            side.world.runMillis(40);
        }
        assertThat(askedKeys()).isPositive();
    }

    @Test
    void aRequestMayHaveMoreKeysThanAPipelineHasCommands() {
        int keys = side.services.pipelineMaxCommands() + 1;
        client.says(quiet(key).repeat(keys) + "mn\r\n");
        assertThat(askedKeys()).isEqualTo(keys);
    }

    @Test
    void aReadThatIsNotQuietIsTheLastKeyOfTheRequest() {
        client.says(binary(0x0d, key) + binary(0x0c, other));
        for (Asked asked : List.of(side.next(), side.next())) {
            byte[] value = ClientSide.value(asked.request().partition() == 0 ? key : other, 1);
            long changedAt = 7 * asked.request().partition(); // a transaction has just changed the last key
            side.respond(BatchResult.ok(asked.request().id(), 1, value).at(7, 0, new long[] {changedAt}));
        }
        assertThat(client.heard()).isEmpty();
        assertThat(askedKeys()).isEqualTo(2);
    }

    @Test
    void onlyAnUnfinishedRequestIsAcknowledgedAtOnce() {
        side.client().says(quiet(key) + "mn\r\n");
        client.says(quiet(key) + "mn\r\n");
        side.answerAll(asked -> side.answer(asked, Result.MISS));
        assertThat(client.acknowledgements).isZero();
        client.says(quiet(key)).says(quiet(other));
        assertThat(client.acknowledgements).isEqualTo(2);
    }

    @Test
    void aShortageOfMemoryDoesNotDivideTheRequest() {
        client.says(quiet(key));
        List<Budget.Claim> others = ClientSide.exhaust(commands);
        client.says(quiet(other).repeat(20) + "mn\r\n");
        side.world.runMillis(200);
        assertThat(askedKeys()).isZero();
        others.getLast().release(); // only the reserve
        side.world.runMillis(1);
        side.answerAll(asked -> side.answer(asked, Result.MISS));
        assertThat(client.heard()).isEqualTo("MN\r\n");
    }

    @Test
    void allKeysFailTogetherIfTheRequestFindsNoMemory() {
        client.says(binary(0x0d, key) + binary(0x0d, other));
        ClientSide.exhaust(commands);
        client.says(binary(0x0d, key).repeat(20));
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 100);
        assertThat(client.heard().split("busy")).hasSizeGreaterThan(2);
        assertThat(askedKeys()).isZero();
    }
}
