package io.ringleader.lab.movejudge;

import java.util.function.Consumer;

/** How a student's {@code Shards} reaches the log of a group. */
public interface Groups {
    /**
     * Sends a command to a leader of the group 0 or 1. The command may be lost, and may reach the log late and twice.
     *
     * @param onReply gets the reply of that group's machine, so the command is committed. It may run late, twice or never
     */
    void send(int group, String command, Consumer<String> onReply);
}
