package io.ringleader.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoppedClockTest {
    @Test
    void aProcessDoesNotSeeTheTimeOfAnyFreeze(@TempDir Path directory) throws Exception {
        assumeTrue(Candidate.output("cc", "--version") != null, "needs a C compiler");
        StoppedClock clock =
                new StoppedClock(StoppedClock.compile(directory).orElseThrow(), directory.resolve("clock"));
        clock.hide(100_600_000_000L);
        clock.hide(200_700_000_000L);
        String[] date = Stream.concat(clock.prefix().stream(), Stream.of("date", "+%s%N"))
                .toArray(String[]::new);

        long beforeMillis = System.currentTimeMillis();
        long seenMillis = Long.parseLong(Candidate.output(date)) / 1_000_000;

        assertThat(seenMillis + 301_300).isBetween(beforeMillis, System.currentTimeMillis());
    }
}
