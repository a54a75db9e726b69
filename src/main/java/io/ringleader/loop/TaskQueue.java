package io.ringleader.loop;

import java.util.Arrays;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;

/**
 * The common part of all loops that are threads: the queue of tasks, the timers, the end-of-burst hooks, and the rules
 * by which the thread sleeps without missing a task. This class has no thread of its own. {@link ThreadLoop} and the
 * loops of the {@code net} package use it with their threads.
 *
 * <p>Any thread may call {@link #execute}, {@link #schedule} and {@link #atEndOfBurst}. Only the thread of the loop,
 * the owner, may call the other methods. In each turn, the owner calls {@link #runBurst}, {@link #runHooks},
 * {@link #endTurn} and {@link #beginWait}, then waits, and then calls {@link #endWait}.
 *
 * <p><b>A new task always wakes a sleeping owner, and only once.</b> Before the owner sleeps, it sets the flag
 * {@code sleeping}, and then looks for tasks in the queue. A thread that submits a task adds it to the queue, and then
 * looks at the flag. Both use volatile accesses. So either the owner sees the task, or the other thread sees the flag
 * and wakes the owner. If several threads see the flag, only the thread that clears it wakes the owner.
 */
public final class TaskQueue {
    /**
     * The most tasks that run before the {@linkplain Loop#atEndOfBurst end-of-burst hooks} run. The same limit applies
     * to timers.
     */
    public static final int BURST_TASKS_MAX = 1024;

    /**
     * The time that a burst may take. When this time is over, the running task is the last one of the burst. Suppose a
     * node has just started, and each task applies thousands of entries. Without this limit, the node would read
     * nothing from its connections for seconds.
     */
    private static final long BURST_NANOS_MAX = 10_000_000;

    /** What {@link #beginWait} returns if nothing is scheduled. */
    public static final long WAIT_FOREVER = Long.MAX_VALUE;

    private static final int QUEUE_CHUNK_TASKS = 1024;

    private final MpscUnboundedAtomicArrayQueue<Runnable> tasks =
            new MpscUnboundedAtomicArrayQueue<>(QUEUE_CHUNK_TASKS);
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final AtomicBoolean sleeping = new AtomicBoolean();
    private final Runnable wakeUp;
    private long nextTimerSequence;

    private final LongestDelay longestDelay = new LongestDelay();
    private boolean isInTurn;
    private long turnBeganNanos;

    /**
     * The end-of-burst hooks. A new hook is added to a copy of this array, so that the loop can read the array without
     * a lock.
     */
    private volatile Runnable[] hooks = new Runnable[0];

    /**
     * @param wakeUp wakes the thread of the loop. If this thread does not wait yet, its next wait must end at once. Any
     *     thread may run {@code wakeUp}
     */
    public TaskQueue(Runnable wakeUp) {
        this.wakeUp = Objects.requireNonNull(wakeUp, "wakeUp");
    }

    /** See {@link Loop#execute}. */
    public void execute(Runnable task) {
        tasks.offer(Objects.requireNonNull(task, "task"));
        if (sleeping.get() && sleeping.compareAndSet(true, false)) {
            wakeUp.run();
        }
    }

    /** See {@link Loop#schedule}. The delay counts from this call. */
    public void schedule(long delayNanos, Runnable task) {
        if (delayNanos < 0) {
            throw new IllegalArgumentException("A delay must not be negative, but this one is " + delayNanos + " ns.");
        }
        Objects.requireNonNull(task, "task");
        // The delay is limited to half of the range of the clock, some 146 years. With a longer delay, the comparison
        // of two deadlines would overflow.
        long deadlineNanos = System.nanoTime() + Math.min(delayNanos, Long.MAX_VALUE / 2);
        execute(new Timer(deadlineNanos, task));
    }

    /** See {@link Loop#atEndOfBurst}. */
    public synchronized void atEndOfBurst(Runnable hook) {
        Objects.requireNonNull(hook, "hook");
        Runnable[] more = Arrays.copyOf(hooks, hooks.length + 1);
        more[hooks.length] = hook;
        hooks = more;
    }

    /**
     * Runs the timers that are due and a limited number of tasks. If a task throws an exception, this method throws it,
     * too.
     */
    public void runBurst() {
        runDueTimers();
        long beganNanos = System.nanoTime();
        for (int count = 0; count < BURST_TASKS_MAX; count++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            task.run();
            if (System.nanoTime() - beganNanos >= BURST_NANOS_MAX) {
                return;
            }
        }
    }

    private void runDueTimers() {
        if (timers.isEmpty()) {
            return;
        }
        long nowNanos = System.nanoTime();
        for (int count = 0; count < BURST_TASKS_MAX; count++) {
            Timer timer = timers.peek();
            if (timer == null || timer.deadlineNanos - nowNanos > 0) {
                return;
            }
            timers.poll();
            longestDelay.add(nowNanos - timer.deadlineNanos, nowNanos);
            timer.task.run();
        }
    }

    /** Runs the end-of-burst hooks in the order in which they were registered. */
    public void runHooks() {
        for (Runnable hook : hooks) {
            hook.run();
        }
    }

    /** Called when the owner has done all that it has begun since {@link #endWait}. */
    public void endTurn() {
        long nowNanos = System.nanoTime();
        longestDelay.add(nowNanos - turnBeganNanos, nowNanos);
        isInTurn = false;
    }

    /**
     * Returns the longest recent turn, or how late a timer was, if that is more. A late timer also shows a pause of the
     * whole process while the loop was idle. Any thread may call this.
     */
    public long longestDelayNanos() {
        return longestDelay.nanosAt(System.nanoTime());
    }

    /** Whether there are tasks to run now. */
    public boolean isPending() {
        return !tasks.isEmpty();
    }

    /**
     * Called before the thread of the loop waits. Until {@link #endWait} is called, a new task wakes this thread.
     *
     * @return the longest time to wait in nanoseconds: 0 if there is work now, {@link #WAIT_FOREVER} if no timer is set
     */
    public long beginWait() {
        sleeping.set(true);
        if (!tasks.isEmpty()) {
            sleeping.set(false);
            return 0;
        }
        Timer next = timers.peek();
        if (next == null) {
            return WAIT_FOREVER;
        }
        long waitNanos = next.deadlineNanos - System.nanoTime();
        if (waitNanos <= 0) {
            sleeping.set(false);
            return 0;
        }
        return waitNanos;
    }

    /**
     * Called when the thread of the loop is awake, so that new tasks need not wake it. May be called more than once.
     */
    public void endWait() {
        if (!isInTurn) {
            isInTurn = true;
            turnBeganNanos = System.nanoTime();
        }
        if (sleeping.get()) {
            sleeping.set(false);
        }
    }

    /**
     * A scheduled task. Any thread may schedule it, but only the thread of the loop may change {@link #timers}. So the
     * scheduled task first goes through the queue like other tasks. When the loop runs the scheduled task, the task
     * adds itself to the timers.
     */
    private final class Timer implements Runnable, Comparable<Timer> {
        private final long deadlineNanos;
        private final Runnable task;
        private long sequence;

        Timer(long deadlineNanos, Runnable task) {
            this.deadlineNanos = deadlineNanos;
            this.task = task;
        }

        @Override
        public void run() {
            sequence = nextTimerSequence++;
            timers.add(this);
        }

        /**
         * Orders timers by deadline, and timers with equal deadlines in the order of scheduling. Compares two deadlines
         * by the sign of their difference. This is right even if the clock has wrapped around between them, so that the
         * later deadline is the smaller number.
         */
        @Override
        public int compareTo(Timer other) {
            int byDeadline = Long.signum(deadlineNanos - other.deadlineNanos);
            return byDeadline != 0 ? byDeadline : Long.compare(sequence, other.sequence);
        }
    }
}
