package io.ringleader.node.session;

import io.ringleader.net.Connection;
import java.util.function.Consumer;

/** Executes the commands that concern one node. The sessions of a proxy have no such object, and refuse these commands. */
public record NodeCommands(RingOrders ringOrders, RecoveryOrders recoveryOrders, KeyDumps dumps, Links links) {
    /** The error of a proxy. */
    public static final String ONLY_AT_NODES =
            "this is a proxy. Send this command directly to a node: \"stats\" lists them as \"servers\"";

    /** The error of a proxy for another proxy. */
    public static final String NO_CHAINS = "this is a proxy, too. Name only nodes in --servers";

    /** Executes the command {@code proxy}. */
    public interface Links {
        /** Takes over the connection in a later task, or passes the reason for a refusal to {@code refuse}. */
        void accept(Connection connection, int version, Consumer<String> refuse);
    }
}
