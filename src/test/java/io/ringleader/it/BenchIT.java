package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.bench.AnswerKind;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchOptions.Distribution;
import io.ringleader.lab.bench.BenchOptions.Protocol;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.LoadGenerator;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The load generator against real nodes. */
@Tag("long")
class BenchIT {
    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    /** Thousands of writes are under way at once, at all nodes. The generator compares each value that it reads. */
    @ParameterizedTest
    @CsvSource({"200000, 100, 0", "500, 20000, 200"})
    @Timeout(180)
    void theLoadGeneratorFindsEveryKeyWithItsValue(int keys, int valueMaxBytes, double rate) throws Exception {
        ProcessCluster cluster = ProcessCluster.started(processes, Map.of());
        BenchOptions options = new BenchOptions.Builder(Protocol.MEMCACHED, cluster.clientAddresses())
                .connections(6, 500)
                .threads(2)
                .keys(keys, rate == 0 ? Distribution.UNIFORM : Distribution.ZIPFIAN)
                .valueBytes(0, valueMaxBytes)
                .getRatio(0.9)
                .seconds(0, 2)
                .ratePerSecond(rate)
                .preload(true)
                .build();
        BenchResult result = new LoadGenerator(options, new LoadGenerator.Observer() {}).run();

        // On a busy machine, the last requests may stay unsent or unanswered.
        assertThat(result.kinds())
                .as("%s", result.texts())
                .containsEntry(AnswerKind.MISS, 0L)
                .containsEntry(AnswerKind.WRONG_ANSWER, 0L)
                .containsEntry(AnswerKind.REFUSED, 0L)
                .containsEntry(AnswerKind.CONNECTION_LOST, 0L);
        assertThat(result.kinds().get(AnswerKind.HIT)).isPositive();
    }
}
