package io.ringleader.lab.ringletjudge;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Time passes only in {@link #pass}. Tasks that are due together run in the order in which they were added. */
public final class SimulatedClock implements Parts.Clock {
    private record Task(long dueMillis, long order, Runnable work, CompletableFuture<Void> handle) {}

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMillis).thenComparingLong(Task::order));
    private long nowMillis;
    private long added;

    public long nowMillis() {
        return nowMillis;
    }

    /** Returns how long it is until the next task, or {@link Long#MAX_VALUE} without a task. */
    long idleMillis() {
        return tasks.isEmpty() ? Long.MAX_VALUE : tasks.peek().dueMillis() - nowMillis;
    }

    @Override
    public Future<?> after(Duration delay, Runnable work) {
        Task task = new Task(nowMillis + Math.max(0, delay.toMillis()), added++, work, new CompletableFuture<>());
        tasks.add(task);
        return task.handle();
    }

    /** @param afterEachTask may throw, and so end the run */
    public void pass(long millis, Runnable afterEachTask) {
        long endMillis = nowMillis + millis;
        while (!tasks.isEmpty() && tasks.peek().dueMillis() <= endMillis) {
            Task task = tasks.remove();
            nowMillis = task.dueMillis();
            if (task.handle().complete(null)) {
                task.work().run();
                afterEachTask.run();
            }
        }
        nowMillis = endMillis;
    }
}
