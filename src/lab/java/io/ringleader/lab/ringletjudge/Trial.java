package io.ringleader.lab.ringletjudge;

import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.project.StudentCode;
import io.ringleader.lab.project.Watchdog;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The runs of a stage with one kind of faults. A seed decides all steps before the run begins, and any step may be left
 * out. So a run repeats exactly, and the trial can drop each step that a failure does not need.
 *
 * @param faults completes the words "in a run"
 * @param start makes a run that tells the story
 * @param draw draws one step
 * @param end the last step of each run
 */
record Trial<R>(String faults, Function<Story, R> start, Function<Random, Consumer<R>> draw, Consumer<R> end) {
    static final Duration RUN_LIMIT = Duration.ofSeconds(5);

    private static final int SEEDS = Integer.getInteger("ringlet.seeds", 100);
    private static final int STEPS = 25;
    private static final String ENDLESS = "endless";

    private record Failure(String kind, String sentence, String story) {
        /** Such a run is not tried again, because each try would leave a busy thread. */
        boolean isEndless() {
            return kind.equals(ENDLESS);
        }
    }

    private record Found<R>(int seed, List<Consumer<R>> steps, Failure failure) {}

    /** What the student's code prints appears only for the short run of a failure. */
    void judge() throws InterruptedException {
        Optional<Found<R>> found = StudentCode.silently(this::search);
        if (found.isEmpty()) {
            return;
        }
        Failure failure = found.get().failure();
        boolean repeats = failure.isEndless() || play(found.get().steps()).equals(Optional.of(failure));
        throw new Mistake("with seed " + found.get().seed() + ", in a run " + faults + ".\n  " + failure.sentence()
                + failure.story()
                + (repeats
                        ? ""
                        : "\nThis run does not repeat. Use no real clock, thread, random number or static field."));
    }

    private Optional<Found<R>> search() throws InterruptedException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Random random = new Random(seed);
            List<Consumer<R>> steps =
                    Stream.generate(() -> draw.apply(random)).limit(STEPS).toList();
            Optional<Failure> failure = play(steps);
            if (failure.isPresent()) {
                return Optional.of(shorten(new Found<>(seed, steps, failure.get())));
            }
        }
        return Optional.empty();
    }

    /** Tries to drop several steps in a row, because some steps make sense only together. */
    private Found<R> shorten(Found<R> first) throws InterruptedException {
        Found<R> best = first;
        for (int count : List.of(8, 4, 2, 1, 3, 2, 1, 1)) {
            for (int from = best.steps().size() - count;
                    from >= 0 && !best.failure().isEndless();
                    from--) {
                List<Consumer<R>> fewer = new ArrayList<>(best.steps());
                fewer.subList(from, Math.min(fewer.size(), from + count)).clear();
                Failure failure = play(fewer).orElse(null);
                if (failure != null
                        && (failure.isEndless()
                                || failure.kind().equals(best.failure().kind()))) {
                    best = new Found<>(best.seed(), fewer, failure);
                }
            }
        }
        return best;
    }

    private Optional<Failure> play(List<Consumer<R>> steps) throws InterruptedException {
        Story story = new Story();
        return Watchdog.run(
                () -> play(steps, story),
                RUN_LIMIT,
                sentence -> Optional.of(new Failure(ENDLESS, sentence, story.toString())));
    }

    private Optional<Failure> play(List<Consumer<R>> steps, Story story) {
        try {
            R run = start.apply(story);
            steps.forEach(step -> step.accept(run));
            end.accept(run);
            return Optional.empty();
        } catch (Damage e) {
            return Optional.of(new Failure(e.format, e.getMessage(), story.toString()));
        } catch (RuntimeException | Error e) {
            Throwable thrown = e instanceof UncheckedIOException ? e.getCause() : e;
            String place = StudentCode.place(thrown.getStackTrace());
            if (place.isEmpty()) {
                throw e;
            }
            String sentence = "Your code throws an exception" + place + ": " + thrown;
            return Optional.of(new Failure(thrown.getClass().getName(), sentence, story.toString()));
        }
    }

    static <T> T oneOf(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
