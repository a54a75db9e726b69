package io.ringleader.lab.ringletjudge;

import io.ringleader.driver.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Makes the parts of a student's Ringlet. The class {@code JudgedParts} in the folder "given" implements this. */
public interface Parts {
    /** Stands in for Ringlet's timer. */
    interface Clock {
        Future<?> after(Duration delay, Runnable task);
    }

    /** Returns the bytes that a state machine takes. */
    byte[] encode(Call call);

    /** Returns a store without sessions. Its alarms pass their commands to {@code propose}. */
    StateMachine store(Clock clock, Consumer<Call> propose);

    /** Returns a store behind its sessions. */
    StateMachine partition(int sessionsMax);

    /** Returns the router of node 1 of five nodes. The network gets the id of a node. */
    Function<Call, CompletableFuture<String>> router(
            BiFunction<Long, Call, CompletableFuture<String>> network, Clock clock, Duration timeout);

    /** Returns the reply to a write whose session is unknown. */
    String expired();

    int partitionOf(String key);

    /** Returns the ids of the nodes that have the partition, on a ring of the nodes 1 to {@code nodes}. */
    List<Long> nodesOf(int partition, int nodes);
}
