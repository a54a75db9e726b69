package io.ringleader.gateway.session;

import io.ringleader.memcached.Failure;
import io.ringleader.memcached.Replies;

/**
 * Limits how long the first command of a queue is tried. Each wait for memory or for a partition ends after the command
 * timeout, but a command may need many such waits. Suppose a get is read again each time a transaction overtakes it. No
 * try begins after the deadline, so the client still gets its reply within two timeouts.
 */
final class CommandDeadline {
    private final ClientServices services;
    private final ClientConnection client;
    private final CommandQueue queue;

    /** Since when the first command has been waiting for this gateway. */
    private long sinceNanos;

    CommandDeadline(ClientServices services, ClientConnection client, CommandQueue queue) {
        this.services = services;
        this.client = client;
        this.queue = queue;
    }

    /** Returns the error for a command whose deadline has passed. */
    static Failure error(boolean write) {
        return Failure.withoutEffect(write, Replies.TIME_IS_OVER);
    }

    /** Called when another command has become the first command, or when the client has kept this gateway waiting. */
    void restart(long nowNanos) {
        sinceNanos = nowNanos;
    }

    void onRepliesWritten() {
        if (client.hasCommands()) {
            restart(services.clock().monotonicNanos());
        }
    }

    boolean hasPassed(long nowNanos) {
        return nowNanos - sinceNanos > services.memory().answers.maxWaitNanos()
                && !queue.isEmpty()
                && queue.first().type == Command.Type.PLAIN
                && queue.first().result == null
                && client.unreadBytes() == 0;
    }
}
