package io.ringleader.gateway.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.ClientSide;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TransactionHoldsTest {
    /** Otherwise a backup would wait for each get that has paused transactions. */
    @Test
    void thePauseOfAGetDoesNotCountAsAFlush() {
        ClientSide side = new ClientSide();
        TransactionHolds holds = new TransactionHolds(side.router, side.coordinator, side.world);
        side.loop.execute(() -> holds.pause(Set.of(0), 10));
        byte[] batch = side.next().request().bytes();
        CommandReader hold = new CommandReader();
        hold.reset(batch, CommandBatch.HEADER_BYTES, batch.length - CommandBatch.HEADER_BYTES);
        hold.next();

        assertThat((int) hold.delta())
                .matches(holder -> TransactionHolds.isOfSession(holder, 10) && !TransactionHolds.isOfFlush(holder));
    }
}
