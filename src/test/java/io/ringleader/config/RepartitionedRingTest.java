package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.it.KeptBytes;
import io.ringleader.ring.Ring;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepartitionedRingTest {
    private static ClusterConfig file(int nodes, String lines) throws ConfigException {
        StringBuilder text = new StringBuilder("[cluster]\nname = \"t\"\n" + lines + "\n");
        for (int id = 1; id <= nodes; id++) {
            text.append("[[node]]\nid = " + id + "\nclient = \"127.0.0.1:" + (11_000 + id) + "\"\npeer = \"127.0.0.1:"
                    + (12_000 + id) + "\"\n");
        }
        return ConfigFile.parse(text.toString(), Path.of("t.toml"));
    }

    private static RingRecord doubled() throws ConfigException {
        return file(3, "").ringRecord().repartitioned(32, true);
    }

    @ParameterizedTest
    @CsvSource({"5, 32, spread", "12, 32, spread", "12, 64, spread", "12, 96, spread", "12, 64, copysets"})
    void fewReplicasLeaveTheNodesOfTheirParents(int nodes, int partitions, String placement) throws ConfigException {
        RingRecord record =
                file(nodes, "[ring]\nplacement = \"" + placement + "\"").ringRecord();
        Ring before = record.ring();
        Ring after = record.repartitioned(partitions, false).ring();
        long moved = IntStream.range(0, partitions)
                .mapToLong(child -> after.replicas(child).stream()
                        .filter(node ->
                                !before.replicas(child * 16 / partitions).contains(node))
                        .count())
                .sum();
        assertThat(100 * moved / (3L * partitions)).isLessThanOrEqualTo(7);
    }

    @Test
    void theFormatNeverChanges() throws ConfigException {
        KeptBytes.assertKept("repartitioned ring", doubled().encode());
        assertThat(RingRecord.decode(KeptBytes.of("repartitioned ring"))).isEqualTo(doubled());
    }

    @Test
    void thePrintedFileDescribesTheRing() throws ConfigException {
        assertThat(ConfigFile.parse(doubled().toToml(Settings.NONE.with(Schema.NAME, "t")), Path.of("t.toml"))
                        .ringRecord())
                .isEqualTo(doubled());
    }

    @ParameterizedTest
    @CsvSource({"16, true", "32, true", "96, true", "8, true", "64, false", "192, false"})
    void theDataOverrulesOnlyAFileThatMayBeFromBeforeARepartition(int partitions, boolean follows)
            throws ConfigException {
        RingRecord stored = doubled().repartitioned(96, false);
        assertThat(stored.partitioningMistake(file(3, "partitions = " + partitions)
                                .following(stored)
                                .ringRecord())
                        .isEmpty())
                .isEqualTo(follows);
    }

    @Test
    void dataThatWasNeverRepartitionedOverrulesNoFile() throws ConfigException {
        assertThat(file(3, "")
                        .following(file(3, "partitions = 32").ringRecord())
                        .partitions())
                .isEqualTo(16);
    }

    @Test
    void aLaterRingMustRepeatTheFirstPartitions() throws ConfigException {
        assertThat(doubled()
                        .partitioningMistake(doubled().withFirstPartitions(0))
                        .orElseThrow())
                .contains("first_partitions = 16");
    }

    @ParameterizedTest
    @CsvSource({"0, 16, false", "1, 16, true", "4, 16, true", "1, 4, false", "16, 1, false"})
    void theFirstPartitionsMayOnlyRiseToThePartitions(int inForce, int next, boolean isAccepted)
            throws ConfigException {
        RingRecord ring = file(3, "").ringRecord();
        assertThat(ring.withFirstPartitions(inForce)
                        .partitioningMistake(ring.withFirstPartitions(next))
                        .isEmpty())
                .isEqualTo(isAccepted);
    }

    @Test
    void theFirstPartitionsMustDivideThePartitions() {
        assertThatThrownBy(() -> file(3, "[ring]\nfirst_partitions = 5"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("no multiple of 5");
    }
}
