package io.ringleader.lab.movejudge;

import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.project.StudentCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The steps of one run, and its first mistake. Each step has a topic, so that a report can show only the few steps that
 * concern its mistake. The class is synchronized, because a run may never end.
 */
final class Story {
    private static final int STEPS_MAX = 7;
    private static final int QUOTE_MAX_CHARS = 32;

    /** What a step is about. */
    sealed interface Topic {}

    /** @param number is negative for a student's command that names no partition */
    record OfPartition(int number) implements Topic {}

    /** A fault or a snapshot at one server. */
    record OfServer(int group, int id) implements Topic {
        @Override
        public String toString() {
            return "server " + id + " of group " + group;
        }
    }

    /** A new leader. */
    record OfGroup(int group) implements Topic {}

    record Step(long millis, Topic topic, String text) {}

    private record Activity(Topic topic, Supplier<String> text) {}

    private final List<Step> steps = new ArrayList<>();
    private final LongSupplier clock;
    private volatile Activity activity;
    private volatile Mistake first;

    Story(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns a step of this moment, without adding it to the story. */
    Step step(Topic topic, String text) {
        return new Step(clock.getAsLong(), topic, text);
    }

    synchronized void tell(Topic topic, String text) {
        steps.add(step(topic, text));
    }

    /** Returns the last steps about any of the topics. */
    List<Step> last(int count, Topic... topics) {
        return lastUntil(Long.MAX_VALUE, count, topics);
    }

    synchronized List<Step> lastUntil(long millis, int count, Topic... topics) {
        Predicate<Topic> concerns = topic -> List.of(topics).contains(topic)
                || (topic.equals(new OfPartition(-1)) && topics[0] instanceof OfPartition);
        return steps.reversed().stream()
                .filter(step -> step.millis() <= millis && concerns.test(step.topic()))
                .limit(count)
                .toList()
                .reversed();
    }

    /** Ends the run, even if the student's code catches the result. Returns the first mistake of the run. */
    synchronized Mistake fail(String sentence, List<Step> some, Step... more) {
        if (first == null) {
            List<Step> all = new ArrayList<>(some);
            all.addAll(List.of(more));
            all.sort(Comparator.comparingLong(Step::millis));
            String lines = all.stream()
                    .skip(Math.max(0, all.size() - STEPS_MAX))
                    .map(step -> String.format(Locale.ROOT, "\n%8d ms  %s", step.millis(), step.text()))
                    .collect(Collectors.joining());
            first = new Mistake(sentence + (all.isEmpty() ? "" : "\nThese steps led there:" + lines));
        }
        return first;
    }

    Optional<Mistake> mistake() {
        return Optional.ofNullable(first);
    }

    /** Calls the student's code. If the code throws or never returns, the report ends with the text. */
    <T> T during(Topic topic, Supplier<String> text, Supplier<T> code) {
        Activity outer = activity;
        activity = new Activity(topic, text);
        try {
            return code.get();
        } catch (RuntimeException | Error e) {
            throw failBy(e);
        } finally {
            activity = outer;
        }
    }

    /** Turns an exception into a mistake, unless the judge itself has the bug. */
    RuntimeException failBy(Throwable thrown) {
        if (thrown instanceof Mistake) {
            return fail(thrown.getMessage(), List.of());
        }
        String place = StudentCode.place(thrown.getStackTrace());
        return place.isEmpty()
                ? new IllegalStateException(thrown)
                : failHere("Your code throws an exception" + place + ": " + thrown);
    }

    /** Shows the current call of the student's code, and the earlier steps of its topic. */
    Mistake failHere(String sentence) {
        Activity now = activity;
        return now == null
                ? fail(sentence, List.of())
                : fail(
                        sentence,
                        last(3, now.topic()),
                        step(now.topic(), now.text().get()));
    }

    static String quote(String text) {
        String start = text.substring(0, Math.min(text.length(), QUOTE_MAX_CHARS));
        return "\"" + start.replace("\r", "\\r").replace("\n", "\\n") + (start.equals(text) ? "\"" : "...\"");
    }
}
