package io.ringleader.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.ClusterOptions;
import org.junit.jupiter.api.Test;

class DescriptorsTest {
    @Test
    void descriptorsForFilesAreNotGivenToClients() {
        Descriptors few = Descriptors.of(1_024, 2, 0);
        assertThat(few.clientsMax(10_000)).isBetween(600L, 800L);
        assertThat(few.clientsMax(10_000) + few.connectionsBeyondClients()).isLessThan(1_024 - 100);
        assertThat(Descriptors.of(1 << 20, 2, 0).clientsMax(10_000)).isEqualTo(10_000);
    }

    @Test
    void theRecommendedLimitIsEnough() {
        for (long clients : new long[] {1, 50, 1_000, 10_000}) {
            assertThat(Descriptors.of(Descriptors.of(64, 4, 8).needed(clients), 4, 8)
                            .clientsMax(clients))
                    .isEqualTo(clients);
        }
    }

    @Test
    void aRepartitionIsRefusedUntilTheDescriptorsAllowABackup() {
        ClusterConfig config = new ClusterOptions().changed(options -> options.partitions = 16);
        RingRecord next = config.ringRecord().repartitioned(1_024, false);
        Descriptors few = Descriptors.of(1_024, 2, 0);
        long needed = few.needed(next.partitions());

        assertThat(ResourceFit.obstacle(config, 1, next, 0, few, 4L << 30).orElseThrow())
                .contains("needs " + needed, "ulimit -n");
        assertThat(ResourceFit.obstacle(config, 1, next, 0, Descriptors.of(needed, 2, 0), 4L << 30))
                .isEmpty();
    }

    @Test
    void theHttpPortGetsWhatClientsLeaveOver() {
        Descriptors descriptors = Descriptors.of(1_024, 2, 0);
        long clients = descriptors.clientsMax(10_000);
        assertThat(descriptors.forHttp(clients)).isEqualTo(64);
        assertThat(descriptors.forHttp(clients - 100)).isEqualTo(164);
    }
}
