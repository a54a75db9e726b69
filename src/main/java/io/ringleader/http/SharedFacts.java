package io.ringleader.http;

import io.ringleader.loop.Clock;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks a node or a proxy for its state, for HTTP requests. If several requests come at the same time, the node is asked only
 * once, and all of these requests get the same reply. So the loops of the node have at most one such question to
 * answer at a time, and at most 20 in a second. This is true even if there are many clients, or if a loop hangs. Any
 * thread may use it.
 */
final class SharedFacts<F> {
    private static final long FRESH_NANOS = 50_000_000L;

    private static final class Question<F> {
        final CountDownLatch answered = new CountDownLatch(1);
        /**
         * The node's reply. Like {@link #answeredNanos}, this field is written before the latch {@link #answered} is
         * opened. So each thread that has waited for the latch sees the facts.
         */
        F facts;

        long answeredNanos;
    }

    private final Consumer<Consumer<F>> node;
    private final Clock clock;
    private Question<F> last;

    /**
     * @param node asks the node for its state and returns at once. The node passes its state to the given consumer
     *     later
     */
    SharedFacts(Consumer<Consumer<F>> node, Clock clock) {
        this.node = node;
        this.clock = clock;
    }

    /**
     * Returns the state of the node, which is at most 50 ms old. Waits if the node must be asked. Returns nothing if
     * the node does not answer within {@code millis} milliseconds.
     */
    Optional<F> await(long millis) throws InterruptedException {
        Question<F> question = question();
        return question.answered.await(millis, TimeUnit.MILLISECONDS) ? Optional.of(question.facts) : Optional.empty();
    }

    private synchronized Question<F> question() {
        if (last == null
                || last.answered.getCount() == 0 && clock.monotonicNanos() - last.answeredNanos > FRESH_NANOS) {
            Question<F> question = new Question<>();
            node.accept(facts -> {
                question.facts = facts;
                question.answeredNanos = clock.monotonicNanos();
                question.answered.countDown();
            });
            last = question;
        }
        return last;
    }
}
