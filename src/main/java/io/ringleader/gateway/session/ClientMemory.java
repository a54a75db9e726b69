package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.routing.Router;
import io.ringleader.loop.Loop;
import io.ringleader.memcached.ProtocolLimits;
import io.ringleader.memcached.TextProtocol;
import io.ringleader.store.command.ResultReader;

/**
 * The memory that all sessions of a node share. The lanes of its budgets are the partitions, and one more lane is for
 * the commands of several partitions. In {@link #commands}, each partition also has a {@linkplain #sideLane side lane}.
 *
 * <p>A session waits for a budget only for its first command. It reads further commands, and keeps their results, only
 * while there is spare room. So a session that waits holds nothing that it could give up. A request of {@link QuietGets}
 * counts as one command.
 */
public final class ClientMemory {
    public final Budget commands;
    public final Budget answers;
    final int severalPartitions;
    final UnawaitedWrites unawaited;

    /** Shared by all sessions, because a session reads a result only within one call. */
    final ResultReader reader = new ResultReader();

    /** A parser that no session needs now, see {@link SessionInput}; null if there is none. */
    private TextProtocol spareParser;

    public ClientMemory(Budget.Size commands, Budget.Size answers, Loop loop, long maxWaitNanos, Router router) {
        severalPartitions = router.partitions();
        this.commands = new Budget(commands, loop, maxWaitNanos)
                .withStuckLanes(
                        lane -> lane != severalPartitions && router.status.isStuck(lane % (severalPartitions + 1)));
        this.answers = new Budget(answers, loop, maxWaitNanos).withStuckLanes(router.status::isStuck);
        unawaited = new UnawaitedWrites(loop, commands.limitBytes() / CommandQueue.COMMAND_BYTES);
    }

    /** Returns the lane for commands that wait for locks. In the partition's own lane, they would keep other clients out. */
    int sideLane(int partition) {
        return severalPartitions + 1 + partition;
    }

    void giveParser(TextProtocol parser) {
        spareParser = parser;
    }

    TextProtocol takeParser(ProtocolLimits limits) {
        TextProtocol spare = spareParser;
        require(
                spare == null || spare.isBetweenRequests(),
                "a shared parser holds no part of another client's request");
        spareParser = null;
        return spare == null ? new TextProtocol(limits) : spare;
    }
}
