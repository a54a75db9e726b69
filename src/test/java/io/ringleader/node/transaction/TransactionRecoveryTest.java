package io.ringleader.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.ClientSide;
import io.ringleader.store.Op;
import io.ringleader.store.TransactionId;
import io.ringleader.store.Unsettled;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionRecoveryTest {
    private final ClientSide side = new ClientSide();

    /** Node 2 has led the partition before node 1, and its message comes late. */
    @Test
    void aLateMessageOfAFormerLeaderDoesNotPreventTheRecovery() {
        TransactionRecovery recovery =
                new TransactionRecovery(side.router, side.coordinator, side.world, ClientSide.COMMAND_TIMEOUT_MILLIS);
        long earlier = side.router.incarnation() - 1;
        Unsettled abandoned = new Unsettled(new TransactionId(1, earlier, 1), true, new int[] {0});
        side.loop.execute(() -> {
            side.router.onLeaderChanged(0, 1);
            side.router.onLeads(0, 2);
            recovery.look(0, List.of(abandoned));
        });
        assertThat(side.next().op()).isEqualTo(Op.SETTLE);
    }
}
