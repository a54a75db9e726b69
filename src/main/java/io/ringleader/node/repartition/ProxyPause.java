package io.ringleader.node.repartition;

import java.util.List;
import java.util.function.Consumer;

/** Pauses the proxies that have links to this node. Only the client loop uses this interface. */
public interface ProxyPause {
    /**
     * Asks the proxies to begin no further command, and waits for at most a fifth of the command timeout until they are quiet.
     *
     * @param onDone receives the addresses of the proxies that are not quiet
     */
    void pause(Consumer<List<String>> onDone);

    void resume();
}
