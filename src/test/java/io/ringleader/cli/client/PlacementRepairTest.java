package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.ring.Layout;
import io.ringleader.ring.RingPlan;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class PlacementRepairTest {
    private static RingRecord ring(int nodes, int partitions) {
        List<RingRecord.Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> new RingRecord.Member(
                        id, new HostPort("n" + id, 1), new HostPort("n" + id, 2), Optional.empty()))
                .toList();
        return new RingRecord(1, partitions, 3, 128, 1.1, members);
    }

    @ParameterizedTest
    @EnumSource(Layout.class)
    void aRepairedRingPlacesAllReplicasAsANewClusterDoes(Layout layout) {
        RingRecord split = ring(7, 1).withLayout(layout).repartitioned(16, false);
        RingRecord repaired = PlacementRepair.of(split).orElseThrow().next();
        RingPlan difference = RingPlan.of(ring(7, 16).withLayout(layout).ring(), repaired.ring());
        assertThat(difference.moves()).isEmpty();
        assertThat(difference.changedLeaders()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 4, false", "1, 2, true", "1, 16, true", "8, 64, true", "4, 4, false", "16, 64, false"})
    void onlyARingWithFewPositionsNeedsARepair(int first, int partitions, boolean needsRepair) {
        assertThat(PlacementRepair.of(ring(3, partitions).withFirstPartitions(first))
                        .isPresent())
                .isEqualTo(needsRepair);
    }
}
