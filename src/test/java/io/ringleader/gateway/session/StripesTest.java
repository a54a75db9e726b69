package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.store.command.Op;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Tests how the commands for the only partition of a cluster share their budget. */
class StripesTest {
    private final ClientSide side = ClientSide.withPartitions(1);
    private final Budget budget = side.services.memory().commands;

    private void manyClientsSet(IntFunction<String> key) {
        for (int i = 0; i < 100; i++) {
            side.client().says("set " + key.apply(i) + " 0 0 4000\r\n" + "v".repeat(4_000) + "\r\n");
        }
    }

    @Test
    void commandsMayUseMostOfTheBudget() {
        manyClientsSet(i -> "k" + i);
        assertThat(budget.freeBytes()).isBetween(0L, ClientSide.QUEUE_MAX_BYTES / 8L);
    }

    @Test
    void aSmallCommandGetsMemoryWhileLargeCommandsForAnotherKeyWait() {
        manyClientsSet(_ -> "large");
        int waiters = budget.waiters();
        side.client().says("get small\r\n");
        assertThat(budget.waiters()).isPositive().isEqualTo(waiters);
        assertThat(side.asked).anyMatch(each -> !each.request().write());
    }

    @Test
    void aSmallWriteDoesNotPassTheWaitingWritesOfItsKey() {
        manyClientsSet(_ -> "large");
        int waiters = budget.waiters();
        side.client().says("delete large\r\n");
        assertThat(budget.waiters()).isEqualTo(waiters + 1);
    }

    @Test
    void commandsThatWaitForALockLeaveTheLaneOfTheirKey() {
        manyClientsSet(_ -> "large");
        for (int i = 0; i < 3; i++) {
            Asked set = side.next();
            assertThat(set.op()).isEqualTo(Op.SET);
            side.respond(BatchResult.ok(set.request().id(), 0, new byte[0]));
        }
        int waiters = budget.waiters();
        side.client().says("get large\r\n"); // no read has met the lock, so this read uses the usual lane
        assertThat(budget.waiters()).isEqualTo(waiters);
    }

    @Test
    void allStripesAreStuckIfThePartitionIsStuck() {
        manyClientsSet(i -> "k" + i);
        assertThat(budget.waiters()).isPositive();
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS * 3 / 4);
        assertThat(budget.waiters()).isZero();
    }
}
