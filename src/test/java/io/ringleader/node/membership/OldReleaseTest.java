package io.ringleader.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ringleader.cli.recover.Recovery;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.VirtualProcess;
import io.ringleader.net.CapturedLog;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.peer.ClusterVersion;
import io.ringleader.node.OneThreadCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Node 1 has no leader, because the other nodes run a release that it refuses. */
class OldReleaseTest {
    private static final String RECOVER = "ringleader recover";

    private final CapturedLog advice = new CapturedLog("io.ringleader.node.replica.LeaderlessAdvice", Level.WARN);

    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.nodes = 3);

    /** Answers a handshake as an old release does: with a refusal that has its version. */
    private static final class OldNode implements ConnectionHandler {
        private static final byte[] REFUSAL = {'R', 'N', 'G', 'L', ClusterVersion.OLDEST - 1, 0, 0, 0};

        private Connection connection;

        @Override
        public void onOpen(Connection opened) {
            connection = opened;
        }

        @Override
        public int onBytes(ByteBuffer in) {
            in.position(in.limit());
            connection.write(REFUSAL, 0, REFUSAL.length);
            connection.closeAfterOutput();
            return 0;
        }

        @Override
        public void onOutputDrained() {}

        @Override
        public void onClosed(String reason) {}
    }

    @AfterEach
    void releaseLog() {
        advice.close();
    }

    private VirtualProcess replaceByOldRelease(int node) throws IOException {
        cluster.kill(node);
        VirtualProcess process = cluster.world().process(SimCluster.host(node));
        process.network(process.loop("old", 50_000), 1 << 20)
                .listen(cluster.member(node).peer().toSocketAddress(), OldNode::new);
        return process;
    }

    @Test
    void aNodeWhosePeersAreTooOldAdvisesToUpgrade() throws IOException {
        replaceByOldRelease(2);
        replaceByOldRelease(3);
        cluster.runMillis(130_000);

        assertThat(advice.warnings())
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line).contains("too old").doesNotContain(RECOVER));
    }

    /** The command does not reach the old nodes, so only node 1 knows that they run. */
    @Test
    void noRecoveryBeginsBesideNodesThatAreTooOld() throws IOException {
        replaceByOldRelease(2);
        replaceByOldRelease(3);
        cluster.runMillis(20_000);

        assertThatThrownBy(() -> new Recovery(cluster.config(), new Terminal(cluster, 60_000)).plan())
                .hasMessageContaining("whose release is too old");
    }

    @Test
    void aNodeAdvisesToRecoverWhenItsOldPeerHasGone() throws IOException {
        VirtualProcess old = replaceByOldRelease(2);
        cluster.kill(3);
        cluster.runMillis(20_000);
        assertThat(advice.warnings()).noneMatch(line -> line.contains(RECOVER));

        old.kill();
        cluster.runMillis(5_000);
        assertThat(advice.warnings()).last().asString().contains(RECOVER);
    }
}
