package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.Operation;
import io.ringleader.lab.linearizability.Verdict.Result;
import io.ringleader.lab.sim.workload.Ears;
import io.ringleader.lab.sim.workload.Heard;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Checks that a run fails if a single one of its hundreds of answers is wrong. The test changes the answer just before
 * it is recorded. The cluster itself does nothing wrong here.
 */
@Tag("long")
class WrongAnswersTest {
    private static final int SEEDS = 20;
    /**
     * Among the answers that can be made wrong, the test changes this one. The clients have written something before
     * it.
     */
    private static final int WHICH = 3;

    @BeforeAll
    static void beQuiet() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    private static boolean isGet(Command command, Heard heard) {
        return command.equals(Command.get()) && heard.outcome() == Operation.Outcome.COMPLETED;
    }

    /** Makes a single answer wrong. It counts only answers for which a wrong answer exists, up to {@link #WHICH}. */
    private abstract static class OneLie implements Ears {
        private int left = WHICH;

        /** Returns a wrong answer, or null if there is none. */
        abstract Heard lie(String key, Command command, Heard heard);

        @Override
        public Heard hear(String key, Command command, Heard heard) {
            Heard lie = key == null ? null : lie(key, command, heard);
            if (lie != null && left > 0) {
                left--;
                return left == 0 ? lie : heard;
            }
            return heard;
        }

        boolean wasTold() {
            return left == 0;
        }
    }

    /** Requires that every run with a wrong answer fails. */
    private static void requireAlwaysFound(Supplier<OneLie> lies) {
        assertThat(shareFound(lies)).isEqualTo(1);
    }

    /**
     * Requires that at least a third of the runs fail. Not every wrong answer can be noticed. Another write with an
     * unknown outcome may explain it, the value may be replaced before a client reads it, or the answer may be right by
     * chance.
     */
    private static void requireOftenFound(Supplier<OneLie> lies) {
        assertThat(shareFound(lies)).isGreaterThanOrEqualTo(1.0 / 3);
    }

    private static double shareFound(Supplier<OneLie> lies) {
        int told = 0;
        int found = 0;
        for (long seed : Seeds.withHistory().limit(SEEDS).toArray()) {
            OneLie lie = lies.get();
            Outcome outcome = Simulation.run(seed, lie);
            // The search for an order of a key is given up if it takes too long. Then the run proves nothing.
            boolean isUndecided = outcome.verdict()
                    .filter(verdict -> verdict.result() == Result.UNDECIDED)
                    .isPresent();
            if (lie.wasTold() && !isUndecided && outcome.verdict().isPresent()) {
                told++;
                found += outcome.passed() ? 0 : 1;
                outcome.failure()
                        .ifPresent(failure -> assertThat(failure.getMessage())
                                .containsAnyOf("not linearizable", "times for certain"));
            }
        }

        assertThat(told).as("runs in which a wrong answer was put").isPositive();
        return (double) found / told;
    }

    @Test
    void aValueThatNobodyStoredIsFound() {
        requireAlwaysFound(() -> new OneLie() {
            @Override
            Heard lie(String key, Command command, Heard heard) {
                boolean hit = isGet(command, heard) && heard.answer().status() == Status.HIT;
                return hit ? Heard.of(Answer.hit(heard.answer().value() + "!")) : null;
            }
        });
    }

    @Test
    void aValueThatWasThereBeforeIsFound() {
        requireOftenFound(() -> new OneLie() {
            private final Map<String, Heard> first = new HashMap<>();

            @Override
            Heard lie(String key, Command command, Heard heard) {
                if (!isGet(command, heard)
                        || heard.answer().status() != Status.HIT
                        || heard.answer().cas() == null) {
                    return null;
                }
                Heard stale = first.putIfAbsent(key, heard);
                boolean older = stale != null
                        && Long.compareUnsigned(
                                        stale.answer().cas(), heard.answer().cas())
                                < 0
                        && !stale.answer().value().equals(heard.answer().value());
                return older ? stale : null;
            }
        });
    }

    @Test
    void anAcknowledgementOfAWriteThatWasNotMadeIsFound() {
        requireOftenFound(() -> new OneLie() {
            @Override
            Heard lie(String key, Command command, Heard heard) {
                boolean refused = heard.outcome() == Operation.Outcome.COMPLETED
                        && heard.answer().status() == Status.NOT_STORED;
                return refused ? Heard.of(Answer.stored()) : null;
            }
        });
    }

    @Test
    void anErrorThatSaysNotAppliedForAWriteThatWasMadeIsFound() {
        requireOftenFound(() -> new OneLie() {
            @Override
            Heard lie(String key, Command command, Heard heard) {
                boolean made = heard.outcome() == Operation.Outcome.COMPLETED
                        && (heard.answer().status() == Status.NUMBER
                                || heard.answer().status() == Status.STORED);
                return made ? Heard.NOT_APPLIED : null;
            }
        });
    }

    @Test
    void twoReadsWhoseValuesAreExchangedAreFound() {
        requireOftenFound(() -> new OneLie() {
            private Heard other;
            private String otherKey;

            @Override
            Heard lie(String key, Command command, Heard heard) {
                boolean hit = isGet(command, heard) && heard.answer().status() == Status.HIT;
                if (!hit) {
                    return null;
                }
                boolean differs = other != null
                        && !key.equals(otherKey)
                        && !other.answer().value().equals(heard.answer().value());
                Heard lie = differs ? other : null;
                other = heard;
                otherKey = key;
                return lie;
            }
        });
    }
}
