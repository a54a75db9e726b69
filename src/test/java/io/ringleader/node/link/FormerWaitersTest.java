package io.ringleader.node.link;

import static io.ringleader.store.Participant.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.Vote;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transaction 3 of a proxy has waited in vain. The proxy lets no partition forget it, because its transaction 1 stays unfinished. */
class FormerWaitersTest {
    private final OneThreadCluster cluster = ManualLink.cluster(1, options -> {});
    private final ManualLink link = ManualLink.identified(cluster);
    private final long timeoutMillis = cluster.options().commandTimeoutMillis;

    @BeforeEach
    void waitInVain() {
        assertThat(prepare(2)).isEqualTo(Vote.YES);
        assertThat(prepare(3)).isEqualTo(Vote.WAITING);
        tell(Op.WITHDRAW, 3);
        tell(Op.ABORT, 2);
    }

    private byte prepare(long number) {
        ByteWriter parts = new ByteWriter();
        set(cluster.keyOf(0, 0), "v").writeTo(parts);
        return vote(out ->
                TransactionCommands.prepare(out, link.transaction(number), 1, 1_500, new int[] {0, 1}, number, parts));
    }

    private byte tell(byte op, long number) {
        return vote(out -> TransactionCommands.about(out, op, link.transaction(number)));
    }

    private byte vote(Encodable command) {
        byte[] results = ask(command).results();
        return ResultReader.first(results, 0, results.length).vote();
    }

    private BatchResult ask(Encodable command) {
        return link.ask(link.writes(0, 0, List.of(command)));
    }

    @Test
    void aPartitionRemembersTheRefusalWhileTheClientMayWait() {
        cluster.runMillis(timeoutMillis * 19 / 10);
        assertThat(tell(Op.WITHDRAW, 3)).isEqualTo(Vote.BUSY);
    }

    @Test
    void allReplicasForgetTheRefusalAfterThreeCommandTimeouts() {
        cluster.runMillis(3 * timeoutMillis + 500);
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(
                                TransactionLimit.tallyOf(cluster.probe(node).store())
                                        .bytes())
                        .isZero());
    }

    @Test
    void aProxyMustNotSendTheEntryThatOlderReleasesMisread() {
        assertThat(ask(out -> TransactionCommands.forgetFormerWaiters(out, link.transaction(3)))
                        .status())
                .isEqualTo(BatchResult.Status.REFUSED);
    }
}
