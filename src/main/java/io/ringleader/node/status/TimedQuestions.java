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
    /** How often this class looks at a question before the question fails. */
    private static final int LOOKS = 10;

    private static final class Question {
        final Runnable fail;
        int looked;

        Question(Runnable fail) {
            this.fail = fail;
        }
    }

    private final Set<Question> waiting = new LinkedHashSet<>();
    private final Ticker looks;
    /** How many questions have failed, and are not answered yet. */
    private int overdue;

    TimedQuestions(Loop loop, long timeoutNanos) {
        looks = new Ticker(loop, timeoutNanos / LOOKS, this::look);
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
        looks.start();
        asking.accept(answer -> {
            if (waiting.remove(question)) {
                onAnswer.accept(answer);
            } else {
                expect(question.looked >= LOOKS && overdue > 0, "a loop answers each question only once");
                overdue--;
            }
        });
    }

    private boolean look() {
        for (Question question : List.copyOf(waiting)) {
            if (++question.looked >= LOOKS) {
                waiting.remove(question);
                overdue++;
                question.fail.run();
            }
        }
        return !waiting.isEmpty();
    }
}
