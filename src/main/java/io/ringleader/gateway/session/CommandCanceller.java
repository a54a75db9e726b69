package io.ringleader.gateway.session;

/**
 * Gives up the remaining commands of a connection, and lets the connection close. A session gives up if its client has
 * {@linkplain AbandonDetector left}, or if later commands must not take effect after a {@linkplain LocalReplies#fail failure}.
 */
final class CommandCanceller {
    private final ClientConnection client;
    private final CommandQueue queue;
    private final CurrentStep step;

    /** From this number on, no command is begun or repeated. */
    private long givenUpFrom = Long.MAX_VALUE;

    CommandCanceller(ClientConnection client, CommandQueue queue, CurrentStep step) {
        this.client = client;
        this.queue = queue;
        this.step = step;
    }

    /** Returns whether the command must be neither begun nor repeated. */
    boolean hasGivenUp(long number) {
        return number >= givenUpFrom;
    }

    /**
     * Closes the connection when the current step is answered. The commands behind the step get no reply and have no
     * effect. The router neither sends nor repeats the writes of the step.
     */
    void giveUp() {
        givenUpFrom = 0;
        queue.cut(step.end());
        client.quit();
    }

    /** Like {@link #giveUp}, but the commands before this write are still executed, and the write gets a reply. */
    void giveUpFrom(long write) {
        givenUpFrom = Math.min(givenUpFrom, write);
        queue.cut(Math.max(step.end(), write + 1));
        client.quit();
    }

    /**
     * Called when a write with {@code noreply} has failed, before {@link #giveUpFrom}. With {@link KeyOrder}, later commands
     * may have results already. They get no replies, because a reply would make the client believe that the write has succeeded.
     */
    void dropRepliesBehind(long write) {
        if (step.hasKeyOrder() && write < step.end()) {
            step.endAt(write + 1);
        }
    }

    /** Gives up all later commands if the first command has failed, and no reply may follow its error. */
    void giveUpIfLastReply(Command first) {
        if (first.isLine && first.reply != null && first.reply.isLastIfFailed()) {
            step.endAt(queue.head() + 1);
            giveUp();
        }
    }

    /** Whether the client has sent a command behind the current step that could take effect. */
    boolean hasLaterCommands() {
        if (client.hasMoreInput()) {
            return true;
        }
        for (long later = step.end(); later < queue.tail(); later++) {
            if (queue.get(later).type != Command.Type.LINE) {
                return true;
            }
        }
        return false;
    }
}
