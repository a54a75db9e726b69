package io.ringleader.lab.sim;

import io.ringleader.lab.sim.episode.EpisodeRun;
import io.ringleader.lab.sim.lasting.LastingRun;
import io.ringleader.lab.sim.memory.FullMemoryRun;
import io.ringleader.lab.trace.TraceRecorder;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Decides for each seed which kind of run it is. */
public final class Runs {
    /** The kinds of runs. */
    public enum Kind {
        SIMULATION(Simulation::run, Simulation::expectedCoverage),
        EPISODES(EpisodeRun::run, EpisodeRun::expectedCoverage),
        LASTING(LastingRun::run, LastingRun::expectedCoverage),
        FULL_MEMORY(FullMemoryRun::run, FullMemoryRun::expectedCoverage);

        private final BiFunction<Long, TraceRecorder, Outcome> run;
        private final Supplier<List<String>> expected;

        Kind(BiFunction<Long, TraceRecorder, Outcome> run, Supplier<List<String>> expected) {
            this.run = run;
            this.expected = expected;
        }

        /** Returns the situations that must occur in a suite of runs of this kind. */
        public List<String> expectedCoverage() {
            return expected.get();
        }

        /** Returns the seeds of this kind, from this number on. */
        public LongStream seeds(long first) {
            return LongStream.iterate(first, seed -> seed + 1).filter(seed -> kindOf(seed) == this);
        }
    }

    /** The remainder of a seed, divided by this number, decides the kind. So a row of seeds has all kinds. */
    private static final int TURNS = 60;

    private Runs() {}

    /** Cheap kinds have more turns, so that each kind gets a similar share of the processor. */
    public static Kind kindOf(long seed) {
        return switch (Math.floorMod(seed, TURNS)) {
            case 1, 3, 7, 17, 40 -> Kind.SIMULATION;
            case 2, 5, 11, 14 -> Kind.LASTING;
            case 19 -> Kind.FULL_MEMORY;
            default -> Kind.EPISODES;
        };
    }

    /** Runs the seed to its end or to the first failure. The recorder does not change the run. */
    public static Outcome run(long seed, TraceRecorder recorder) {
        return kindOf(seed).run.apply(seed, recorder);
    }

    /** Returns the situations that must occur in a suite of runs. */
    public static List<String> expectedCoverage() {
        return Stream.of(Kind.values())
                .flatMap(kind -> kind.expectedCoverage().stream())
                .toList();
    }
}
