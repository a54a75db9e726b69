package io.ringleader.node.status;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.loop.Loop;
import io.ringleader.loop.Ticker;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the time for which a client waits for the answer of another loop. While an answer is overdue, further
 * questions fail at once. Suppose the store loop hangs: otherwise each {@code stats} would add a task to its queue.
 */
final class TimedQuestions {
    /** A question fails after this many ticks. */
    private static final int TICKS = 10;

    private static final class Question {
        final Runnable fail;
        int ticks;

        Question(Runnable fail) {
            this.fail = fail;
        }
    }

    private final Set<Question> waiting = new LinkedHashSet<>();
    private final Ticker ticker;
    /** How many questions have failed, and are not answered yet. */
    private int overdue;

    TimedQuestions(Loop loop, long timeoutNanos) {
        ticker = new Ticker(loop, timeoutNanos / TICKS, this::tick);
    }

    /**
     * Calls either {@code onAnswer} or {@code fail}, once.
     *
     * @param asking passes the answer to the given consumer, on the loop of this class
     */
    <T> void ask(Consumer<Consumer<T>> asking, Consumer<T> onAnswer, Runnable fail) {
        if (overdue > 0) {
            fail.run();
            return;
        }
        Question question = new Question(fail);
        waiting.add(question);
        ticker.start();
        asking.accept(answer -> {
            if (waiting.remove(question)) {
                onAnswer.accept(answer);
            } else {
                expect(question.ticks >= TICKS && overdue > 0, "a loop answers each question only once");
                overdue--;
            }
        });
    }

    private boolean tick() {
        for (Question question : List.copyOf(waiting)) {
            if (++question.ticks >= TICKS) {
                waiting.remove(question);
                overdue++;
                question.fail.run();
            }
        }
        return !waiting.isEmpty();
    }
}
