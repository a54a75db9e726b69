package io.ringleader.node.status;

import static io.ringleader.invariant.Invariant.expect;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes a calculation once for all requests that wait for it. This is for
 * calculations that read all data on the snapshot loop: if a client sends 1,000 requests at once, the loop must still
 * have time for snapshots.
 */
final class SharedCalculation<T> {
    private final Consumer<Consumer<T>> calculation;
    /** Requests for the next calculation. */
    private List<Consumer<T>> waiting = new ArrayList<>();

    private boolean isRunning;

    /** @param calculation passes its result to the given consumer, on the client loop */
    SharedCalculation(Consumer<Consumer<T>> calculation) {
        this.calculation = calculation;
    }

    /**
     * Passes the result to {@code onDone}. If a calculation is running already, the request waits for a new
     * calculation.
     */
    void request(Consumer<T> onDone) {
        waiting.add(onDone);
        if (!isRunning) {
            start();
        }
    }

    private void start() {
        expect(!isRunning, "only one calculation runs at a time");
        isRunning = true;
        List<Consumer<T>> served = waiting;
        waiting = new ArrayList<>();
        calculation.accept(result -> {
            expect(isRunning, "a calculation has only one result");
            served.forEach(each -> each.accept(result));
            isRunning = false;
            if (!waiting.isEmpty()) {
                start();
            }
        });
    }
}
