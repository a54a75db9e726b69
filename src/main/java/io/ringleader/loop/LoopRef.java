package io.ringleader.loop;

import java.util.function.Consumer;

/**
 * A reference to a part of a node that belongs to one loop. The other loops have only this reference, and not the part
 * itself, so they cannot call the part on the wrong thread.
 */
public final class LoopRef<T> {
    private final Loop loop;
    private T part;

    public LoopRef(Loop loop) {
        this.loop = loop;
    }

    /** Sets the part, and returns it. Called once, before the loops run. */
    public T set(T owned) {
        part = owned;
        return owned;
    }

    /**
     * Runs the task on the loop of the part, and passes the part to the task. If one thread calls this several times,
     * the tasks run in the order of the calls.
     */
    public void run(Consumer<? super T> task) {
        loop.execute(() -> task.accept(part));
    }

    /** The loop that owns the part. */
    public Loop loop() {
        return loop;
    }
}
