package io.ringleader.node;

import io.ringleader.store.command.Result;

/** The client side of node 1 of 3, with one client and keys of both partitions. */
public abstract class SessionHarness {
    protected final ClientSide side = new ClientSide();
    protected final ClientSide.Client client = side.client();
    /** A key of partition 0. */
    protected final String key = side.key(0, 0);
    /** A key of partition 1. */
    protected final String other = side.key(1, 0);

    /** Sends a {@code flush_all}, and answers the read with which the node waits for the settings of the cluster. */
    protected final void beginFlush(String command) {
        client.says(command);
        side.answer(side.next(), Result.MISS);
    }
}
