package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeReportTest {
    /** A new node of release 1.2.0 reports a low version until it has met the other nodes. */
    @ParameterizedTest
    @CsvSource({"0.10.0, 14, true", "0.2.0, 7, true", "1.0.0, 15, false", "1.2.0, 7, false"})
    void onlyANodeOfAReleaseBefore100IsTooOld(String release, int clusterVersion, boolean isTooOld) throws IOException {
        String settings = "STAT node_id 1\r\nSTAT release %s\r\nSTAT cluster_version %d\r\nEND"
                .formatted(release, clusterVersion);
        try (ScriptedServer node = new ScriptedServer(request -> request.equals("stats settings") ? settings : "END")) {
            NodeReport report = NodeReport.ask(node.target(), Optional.empty(), 30_000);
            assertThat(report.isTooOld()).isEqualTo(isTooOld);
            assertThat(report.isUp()).isEqualTo(!isTooOld);
        }
    }
}
