package io.ringleader.cli.backup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.backup.BackupReader;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.ReportDraft;
import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.net.peer.ClusterVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The items take about three quarters of the heap of a single node with 16 partitions. */
class FootprintTest {
    private static final RingRecord PLAIN = new RingRecord(
            1,
            16,
            1,
            1,
            1,
            List.of(new RingRecord.Member(1, new HostPort("a", 1), new HostPort("a", 2), Optional.empty())));
    private static final List<NodeReport> WITHOUT_KEYS = node(PLAIN, ClusterVersion.OLDEST);
    private static final List<NodeReport> WITH_KEYS = node(PLAIN.withPartitionKeys(), ClusterVersion.OLDEST);

    private static List<NodeReport> node(RingRecord ring, int clusterVersion) {
        Map<String, String> settings = Map.of(
                "item_heap_bytes", "2000000", "memory_bytes", "2000000", "item_size_max", "1024", "maxconns", "10");
        return List.of(new ReportDraft(1, "a")
                .with("stats settings", settings)
                .with("stats settings", Map.of("cluster_version", "" + clusterVersion))
                .with(ring)
                .parse());
    }

    private static void check(String prefix, List<NodeReport> atFirst, List<NodeReport> atLast) throws IOException {
        Footprint footprint = Footprint.at(atFirst, 0);
        BackupReader.read(new ByteArrayInputStream(RestorationTest.backup(prefix + "x".repeat(200))), footprint::add);
        footprint.requireRoom(atLast);
    }

    @Test
    void oneLargePartitionKeyNeedsNoRoomForACopy() {
        List<NodeReport> upgraded = node(PLAIN.withPartitionKeys(), ClusterVersion.NEWEST);
        assertThatCode(() -> check("{big}", upgraded, upgraded)).doesNotThrowAnyException();
    }

    @Test
    void duringAnUpgradeOneLargePartitionKeyNeedsRoomForItsCopy() {
        assertThatThrownBy(() -> check("{big}", WITH_KEYS, WITH_KEYS))
                .hasMessageContainingAll("nothing was restored", "largest partition would have 100 %");
    }

    @Test
    void theSameItemsFitIfTheyAreSpread() {
        assertThatCode(() -> check("{big}", WITHOUT_KEYS, WITHOUT_KEYS)).doesNotThrowAnyException();
        assertThatCode(() -> check("(big)", WITH_KEYS, WITH_KEYS)).doesNotThrowAnyException();
    }

    @Test
    void aClusterThatStartsLateHasEqualPartitionsOnlyWithoutPartitionKeys() {
        assertThatCode(() -> check("{big}", List.of(), WITHOUT_KEYS)).doesNotThrowAnyException();
        assertThatThrownBy(() -> check("{big}", List.of(), WITH_KEYS)).hasMessageContaining("Run the command again");
    }
}
