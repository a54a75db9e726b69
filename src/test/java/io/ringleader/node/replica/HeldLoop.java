package io.ringleader.node.replica;

import io.ringleader.loop.Loop;
import java.util.ArrayList;
import java.util.List;

/** A loop that runs no new tasks while a test holds it, as if it waited for a disk. */
public final class HeldLoop implements Loop {
    private final Loop loop;
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean held;
    private int tasks;

    public HeldLoop(Loop loop) {
        this.loop = loop;
    }

    /** Returns how many tasks the loop has received. */
    public int tasks() {
        return tasks;
    }

    void hold() {
        held = true;
    }

    void release() {
        held = false;
        waiting.forEach(loop::execute);
        waiting.clear();
    }

    @Override
    public void execute(Runnable task) {
        tasks++;
        if (held) {
            waiting.add(task);
        } else {
            loop.execute(task);
        }
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        loop.schedule(delayNanos, task);
    }

    @Override
    public void atEndOfBurst(Runnable hook) {
        loop.atEndOfBurst(hook);
    }
}
