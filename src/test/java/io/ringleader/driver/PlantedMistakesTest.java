package io.ringleader.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringleader.driver.Jobs.Mistake;
import io.ringleader.machinecheck.CheckRule;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link StateMachineCheck} finds wrong machines, and explains their mistakes. */
@Tag("slow")
class PlantedMistakesTest {
    @ParameterizedTest
    @CsvSource({
        "STATIC_FIELD,            DETERMINISM,      2",
        "IDENTITY_HASH,           DETERMINISM,      20", // chance decides how far the list shrinks
        "THROWS_IF_EMPTY,         NO_EXCEPTION,     1",
        "RESULT_IS_REUSED,        STABLE_RESULT,    3",
        "QUERY_CHANGES,           QUERY,            4",
        "SAVE_DRAINS,             SAVE,             3",
        "HASHMAP_ORDER,           RESTART,          20", // a HashSet grows at its 13th element
        "OMITS_FIELD,             RESTART,          5",
        "OMITS_FLUSH,             RESTART,          1",
        "LOAD_KEEPS_OLD_STATE,    INSTALL,          4",
        "RETRY_COUNTS_TWICE,      COPY,             3",
        "ONLY_LAST_COPY_IS_KNOWN, COPY,             8",
        "COPY_HAS_NO_RESULT,      COPY,             2",
        "OMITS_SESSIONS,          RESTART_AND_COPY, 4"
    })
    void aMistakeIsShownWithItsRuleAndAFewSteps(Mistake mistake, CheckRule rule, int stepsMax) {
        assertExplains(failure(() -> new Jobs(mistake), Jobs::script), rule, stepsMax);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLOCK_IN_RESULT", "CLOCK_IN_STATE", "CLOCK_OF_SECONDS"})
    void aClockIsFound(Mistake mistake) {
        AssertionError error = catchThrowableOfType(
                AssertionError.class, () -> StateMachineCheck.run(() -> new Jobs(mistake), Jobs::script));

        assertExplains(error, CheckRule.DETERMINISM, 8);
    }

    /** The README of the library names these misses. */
    @ParameterizedTest
    @EnumSource(names = {"CLOCK_AGAINST_DEADLINE", "ENUM_HASH", "SET_OF_ORDER"})
    void aDistantDeadlineAndTheOrdersOfOneProcessAreMissed(Mistake mistake) {
        assertThatNoException()
                .isThrownBy(() -> StateMachineCheck.run(() -> new Jobs(mistake), Jobs::script, Duration.ZERO));
    }

    @Test
    void eachRunReportsTheSameFailure() {
        Supplier<Jobs> machines = () -> new Jobs(Mistake.LOAD_KEEPS_OLD_STATE);

        assertThat(failure(machines, Jobs::script))
                .hasMessage(failure(machines, Jobs::script).getMessage());
    }

    @Test
    void anExceptionOfTheMachineIsTheCause() {
        assertThat(failure(() -> new Jobs(Mistake.OMITS_FLUSH), Jobs::script))
                .hasMessageEndingWith("B saves a snapshot, and restarts from it\n      B throws java.io.EOFException")
                .hasCauseInstanceOf(EOFException.class);
    }

    @Test
    void aGzipStreamThatIsOnlyFlushedIsExplained() {
        class Compressed extends Register {
            @Override
            public void save(OutputStream stream) throws IOException {
                OutputStream out = new GZIPOutputStream(stream);
                super.save(out);
                out.flush();
            }

            @Override
            public void load(InputStream stream) throws IOException {
                super.load(new GZIPInputStream(stream));
            }
        }

        assertThat(failure(Compressed::new, Register::script))
                .hasMessageContaining("A flush does not finish a gzip stream");
    }

    /** The README of the library advises about 20 keys. */
    @ParameterizedTest
    @CsvSource({"5, false", "20, true"})
    void theOrderOfAHashMapShowsOnlyWithEnoughKeys(int keys, boolean isFound) {
        StateMachineCheck.Script script = (random, group) -> {
            for (int number = 1; number <= 60; number++) {
                String verb = random.nextInt(3) == 0 ? "take" : "add";
                group.submit(("c0 " + number + " " + verb + " job" + random.nextInt(keys)).getBytes(UTF_8));
            }
        };

        assertThat(failure(() -> new Jobs(Mistake.HASHMAP_ORDER), script) != null)
                .isEqualTo(isFound);
    }

    @Test
    void aCacheThatSurvivesLoadIsFound() {
        class Cached extends Register {
            private byte[] cache;

            @Override
            public byte[] apply(byte[] command) {
                cache = null;
                return super.apply(command);
            }

            @Override
            public byte[] query(byte[] question) {
                cache = cache == null ? value : cache;
                return cache;
            }
        }
        assertExplains(failure(Cached::new, Register::script), CheckRule.INSTALL, 5);
    }

    @Test
    void aMachineWhoseSecondSnapshotIsIncompleteIsFound() {
        class SavesOnlyChanges extends Register {
            private byte[] saved;

            @Override
            public void save(OutputStream out) throws IOException {
                out.write(value == saved ? new byte[0] : value);
                saved = value;
            }
        }
        assertExplains(failure(SavesOnlyChanges::new, Register::script), CheckRule.RESTART, 4);
    }

    @Test
    void aLateCopyOfAnIdempotentCommandIsFound() {
        AssertionError error = failure(Register::new, (random, group) -> {
            group.submitUntilKnown("old".getBytes(UTF_8));
            group.submitUntilKnown("new".getBytes(UTF_8));
            group.read(new byte[0]);
        });

        assertThat(error).hasMessageEndingWith("""
                Calls at the replicas A and B:
                  apply "old" (index 2) returns null
                  apply "new" (index 4) returns null
                  only at B: apply a copy of "old" (index 5)
                  query ""
                      A returns "new"
                      B returns "old"\
                """);
    }

    @Test
    void aMachineThatAnswersDuplicateIsToldWhyThisIsNotEnough() {
        class Refusing extends Register {
            @Override
            public byte[] apply(byte[] command) {
                String result = value.length == 0 ? "done" : "duplicate";
                value = command;
                return result.getBytes(UTF_8);
            }
        }
        AssertionError error = failure(Refusing::new, (random, group) -> group.submitUntilKnown(new byte[1]));

        assertThat(error)
                .hasMessageContaining("\"duplicate\" is not enough, because")
                .hasMessageEndingWith("the copy returns \"duplicate\"");
    }

    @Test
    void aLongResultIsShownWhereItDiffers() {
        class Truncating extends Register {
            @Override
            public void load(InputStream in) throws IOException {
                value = in.readNBytes(1_000);
            }
        }
        AssertionError error = failure(Truncating::new, (random, group) -> {
            group.submit(("x".repeat(1_000) + "\r\n\0").getBytes(UTF_8));
            group.read(new byte[0]);
        });

        assertThat(error)
                .hasMessageContaining("A returns ...\"xxxxxxxxxxxx\\r\\n\\x00\" (1003 bytes)")
                .hasMessageContaining("B returns ...\"xxxxxxxxxxxx\" (1000 bytes)");
    }

    @Test
    void aFailedAssertionOfTheScriptIsReportedWithItsLastCalls() {
        AssertionError own = new AssertionError("The value is wrong.");
        AssertionError error = failure(Register::new, (random, group) -> {
            for (int i = 0; i < 100; i++) {
                group.submit(new byte[0]);
            }
            throw own;
        });

        assertThat(error)
                .hasMessageStartingWith("Seed 0: the script has failed.")
                .hasMessageContaining("... 71 earlier steps")
                .hasMessageEndingWith("(index 200) returns null\n  the script throws " + own)
                .hasCause(own);
    }

    @Test
    void theFirstChoiceOfAScriptVariesWithTheSeed() {
        Set<Integer> choices = new HashSet<>();
        StateMachineCheck.run(Register::new, (random, group) -> choices.add(random.nextInt(4)), Duration.ZERO);

        assertThat(choices).hasSize(4);
    }

    @Test
    void aSupplierThatReturnsOneMachineTwiceIsRefused() {
        Register only = new Register();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> StateMachineCheck.run(() -> only, Register::script))
                .withMessageContaining("needs a new machine each time");
    }

    /** Runs the check without its pause. */
    private static AssertionError failure(Supplier<? extends StateMachine> machines, StateMachineCheck.Script script) {
        return catchThrowableOfType(AssertionError.class, () -> StateMachineCheck.run(machines, script, Duration.ZERO));
    }

    private static void assertExplains(AssertionError error, CheckRule rule, int stepsMax) {
        assertThat(error).isNotNull();
        assertThat(error.getMessage())
                .containsPattern("^Seed \\d+: ")
                .contains(rule.headline, rule.text)
                .contains(rule.remedy.split("\n"));
        assertThat(error.getMessage().lines().filter(line -> line.matches(" {2}\\S.*")))
                .hasSizeBetween(1, stepsMax);
    }
}
