package io.ringleader.node.apply;

import io.ringleader.gateway.BatchResult;

/** Sends results to the routers that have sent the requests. */
public interface ResultSender {
    /** @param node the node of the router */
    void sendResult(int node, BatchResult result);

    /** Sends all collected results. Called at the end of each burst of tasks. */
    default void flush() {}

    /** Runs the task, on any loop, when the receivers have handled all results that were flushed so far. */
    default void afterDelivery(Runnable task) {
        task.run();
    }
}
