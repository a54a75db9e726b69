package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.admin.RingChange;
import io.ringleader.cli.backup.RunningCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.loop.Reason;
import io.ringleader.node.OneThreadCluster;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands meet nodes that answer late, or never. A simulated terminal asks one node after the other. */
class PatienceTest {
    private OneThreadCluster cluster;
    private Terminal terminal;
    private Members members;

    private void start(int nodes) {
        cluster = OneThreadCluster.ofSize(1, nodes, 1);
        cluster.awaitVoters();
        cluster.set(1, "key", "v");
        terminal = new Terminal(cluster, 120_000);
        members = Members.of(cluster.config(), terminal);
    }

    private long backUp(Path directory) throws Exception {
        try (SeekableByteChannel file = Files.newByteChannel(
                directory.resolve("backup"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            return new RunningCluster(members).backUp(file, new PrintWriter(Writer.nullWriter()));
        }
    }

    @Test
    void aBackupWaitsForASlowNodeAndSaysSo(@TempDir Path directory) throws Exception {
        start(1);
        cluster.pause(1, 9_000);
        assertThat(backUp(directory)).isOne();
        assertThat(terminal.notes).singleElement().asString().startsWith("Waiting for an answer from node 1 at ");
    }

    @Test
    void aBackupDoesNotWaitForASilentMinority(@TempDir Path directory) throws Exception {
        start(3);
        cluster.pause(cluster.followerOf(0), 60_000);
        assertThat(backUp(directory)).isOne();
        assertThat(terminal.notes).isEmpty();
    }

    @Test
    void aChangeOfTheRingWaitsForTheReportOfEachNode() throws Exception {
        start(3);
        cluster.pause(cluster.followerOf(0), 9_000);
        assertThat(RingChange.of(cluster.ring(), new RingClient(members, Optional.empty()))
                        .reports())
                .hasSize(3)
                .allMatch(NodeReport::isUp);
    }

    @Test
    void aSilentNodeEndsTheCommandAfterAbout15Seconds() {
        start(1);
        cluster.pause(1, 60_000);
        assertThat(cluster.millisOf(() -> assertThatThrownBy(members::find)
                        .hasMessageMatching("no node answers: node 1 at \\S+: it does not answer in time")))
                .isBetween(13_000L, 16_000L);
    }

    @Test
    void noCommandWaitsForANodeThatRefusesTheConnection() {
        start(1);
        cluster.kill(1);
        assertThat(cluster.millisOf(() -> assertThatThrownBy(members::find).hasMessageContaining("node 1 at ")))
                .isLessThan(1_000);
    }

    @ParameterizedTest
    @CsvSource({"2, true, false", "2, false, false", "3, true, true", "3, false, true"})
    void aNodeThatWasNotAskedDoesNotCountAsDown(int asked, boolean areAddressesInRing, boolean waits)
            throws InterruptedException {
        start(3);
        List<NodeReport> reports =
                new ArrayList<>(NodeTarget.ask(members.given().subList(0, 1), members.login(), 2_000));
        for (NodeTarget node : members.given().subList(1, asked)) {
            reports.add(
                    NodeReport.silent(0, areAddressesInRing ? node.name() : "alias:" + node.id(), Reason.NO_ANSWER));
        }
        assertThat(Patience.FOR_QUORUMS.missesSilentNode(reports)).isEqualTo(waits);
    }
}
