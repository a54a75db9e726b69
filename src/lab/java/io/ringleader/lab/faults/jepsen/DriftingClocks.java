package io.ringleader.lab.faults.jepsen;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.mutants.MutantCompiler;
import io.ringleader.lab.mutants.SourceText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Gives real nodes monotonic clocks that drift as much as the default configuration permits. Linux cannot change the
 * speed of the clock for one process, so the nodes get another {@code SystemClock}.
 *
 * <p>Each clock runs fast for 700 ms and then slow for 700 ms, and each process begins at a random moment of this
 * cycle. So two clocks often differ by the whole limit for the length of a lease. But no clock is wrong by more than
 * 34 ms, which is within the tolerance of the checks of expiries.
 */
final class DriftingClocks {
    private static final String SOURCE = """
            package io.ringleader.loop;

            public enum SystemClock implements Clock {
                INSTANCE;

                private static final long HALF_CYCLE_NANOS = 700_000_000L;
                private final long phaseNanos = new java.util.Random().nextLong(2 * HALF_CYCLE_NANOS);

                @Override
                public long monotonicNanos() {
                    long nanos = System.nanoTime();
                    long wave = Math.abs(Math.floorMod(nanos + phaseNanos, 2 * HALF_CYCLE_NANOS) - HALF_CYCLE_NANOS);
                    return nanos + wave * %1$d / (200 + %1$d);
                }

                @Override
                public long wallMillis() {
                    return System.currentTimeMillis();
                }
            }
            """;

    private DriftingClocks() {}

    /** Writes the class into the directory, which must come before the jar on the class path of the nodes. */
    static void compile(String jar, Path directory) throws IOException {
        String source = SOURCE.formatted(ReadPolicy.INDEX.clockDriftMaxPercent());
        new MutantCompiler(jar)
                .compile("The drifting clock", List.of(new SourceText("loop/SystemClock.java", source)), directory);
    }
}
