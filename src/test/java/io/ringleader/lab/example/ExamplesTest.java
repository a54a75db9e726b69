package io.ringleader.lab.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringleader.driver.StateMachineCheck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link StateMachineCheck} on the examples, as the README of the library shows. */
@Tag("slow")
class ExamplesTest {
    @Test
    void ticketsSurviveAllThatRaftCanDo() {
        StateMachineCheck.run(Tickets::new, (random, group) -> {
            for (int i = 0; i < 20; i++) {
                group.submit((random.nextBoolean() ? "Ada" : "Bob").getBytes(UTF_8));
                group.read(new byte[0]);
            }
        });
    }

    @Test
    void aRepeatedRequestForATicketFailsAsTheReadmeSays() {
        StateMachineCheck.Script repeating = (random, group) -> {
            for (int i = 0; i < 20; i++) {
                group.submitUntilKnown((random.nextBoolean() ? "Ada" : "Bob").getBytes(UTF_8));
                group.read(new byte[0]);
            }
        };
        AssertionError error =
                catchThrowableOfType(AssertionError.class, () -> StateMachineCheck.run(Tickets::new, repeating));

        assertThat(Path.of("src/main/java/io/ringleader/raft/README.md"))
                .content(UTF_8)
                .contains("```\n" + error.getMessage() + "\n```");
    }

    @Test
    void theCounterSurvivesAllThatRaftCanDo() {
        StateMachineCheck.run(Counter::new, (random, group) -> {
            long sum = 0;
            for (int i = 0; i < 20; i++) {
                int amount = random.nextInt(-100, 100);
                sum += amount;
                group.submit(Integer.toString(amount).getBytes(UTF_8));
                assertThat(group.read(new byte[0])).asString(UTF_8).isEqualTo(Long.toString(sum));
            }
        });
    }
}
