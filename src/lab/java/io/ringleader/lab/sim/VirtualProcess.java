package io.ringleader.lab.sim;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopFailureHandler;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.Network;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * A process of a {@link VirtualWorld}. When it is killed, its loops and connections end at once. A loop works like a
 * thread: it runs tasks in bursts, and a burst begins some time after its first task was submitted.
 */
public final class VirtualProcess {
    private static final int BURST_TASKS_MAX = 1024;
    /** How often a stalled loop checks whether the stall is over. */
    private static final long STALL_STEP_NANOS = 10_000_000;

    private final VirtualWorld world;
    private final String host;

    /** The clock of the machine. */
    Clock clock;

    private final LongUnaryOperator timers;
    private long standsStillUntilNanos;
    /** The events of this process that were due during a pause. They run when the pause ends. */
    private final List<VirtualWorld.Event> missed = new ArrayList<>();

    /** The time at which the stall of a loop ends. The key is the name of the loop. */
    private final Map<String, Long> stalls = new TreeMap<>();

    /** What happens when the disk has done its present work. */
    private final List<VirtualLoop> loops = new ArrayList<>();

    private final Set<DiskWait> diskWaits = new LinkedHashSet<>();

    private LoopFailureHandler failureHandler = VirtualProcess::rethrow;
    private boolean alive = true;
    /** Whether connections of the checked clients and their proxies are refused, see {@link Machine#mayServeOldData}. */
    BooleanSupplier refusesClients = () -> false;
    /** How long the process needs to look up the address of a host. */
    private long lookUpNanos;

    /** Returns a number that grows by the time that each use of the disk takes. */
    private LongSupplier diskNanos = () -> 0;
    /** The loop whose burst is running; null if there is none. */
    private VirtualLoop running;
    /** What {@link #diskNanos} returned when this burst began. */
    private long diskNanosBefore;

    VirtualProcess(VirtualWorld world, String host, LongUnaryOperator timers) {
        this.world = world;
        this.host = host;

        this.timers = timers;
        clock = world;
    }

    private static void rethrow(String loop, Throwable cause) {
        throw new AssertionError("The loop " + loop + " failed.", cause);
    }

    public String host() {
        return host;
    }

    boolean hasCheckedClients() {
        return host.equals(SimCluster.CLIENTS) || host.startsWith(SimCluster.PROXY);
    }

    /**
     * Pauses all loops of the process for this time from now, as if the process was stopped, or its garbage collector
     * was running. Does not shorten a pause that is already under way. But if the time is 0, every pause ends at once.
     */
    public void standStill(long nanos) {
        long untilNanos = world.elapsedNanos() + nanos;
        standsStillUntilNanos = nanos == 0 ? untilNanos : Math.max(standsStillUntilNanos, untilNanos);
        world.at(nanos, null, this::resume);
    }

    boolean isStandingStill() {
        return world.elapsedNanos() < standsStillUntilNanos;
    }

    private void resume() {
        if (world.elapsedNanos() >= standsStillUntilNanos) {
            missed.forEach(world::resume);
            missed.clear();
        }
    }

    /** If the process is paused, keeps the event until the pause ends. Returns whether it has kept the event. */
    boolean holds(VirtualWorld.Event event) {
        boolean held = alive && event.atNanos() < standsStillUntilNanos;
        if (held) {
            missed.add(event);
        }
        return held;
    }

    /**
     * Stalls one loop for this time from now, as if it waited for a disk or was busy. Does not shorten a stall that is
     * already under way. But if the time is 0, every stall of the loop ends at once.
     */
    public void stall(String loop, long nanos) {
        long untilNanos = world.elapsedNanos() + nanos;
        stalls.merge(loop, untilNanos, (before, now) -> nanos == 0 ? now : Math.max(before, now));
    }

    public boolean isStalled(String loop) {
        return alive && world.elapsedNanos() < stalls.getOrDefault(loop, 0L);
    }

    public boolean isAlive() {
        return alive;
    }

    /** Sets how long the process needs to look up the address of a host before it connects. */
    void setLookUpMillis(long millis) {
        lookUpNanos = millis * 1_000_000;
    }

    /**
     * Lets the use of the disk take time. If a task has used the disk, its loop stays busy for this time, and other
     * loops learn of the result only afterwards.
     *
     * @param sumNanos returns a number that grows by the time that each use of the disk takes
     */
    void waitForDisk(LongSupplier sumNanos) {
        diskNanos = sumNanos;
    }

    /** Ends all work of the disk that is under way now, because the disk has become fast again. */
    public void finishDiskWork() {
        diskWaits.stream()
                .sorted(Comparator.comparingLong(wait -> wait.untilNanos))
                .forEach(wait -> world.at(0, this, wait));
    }

    private void afterDisk(long nanos, Runnable task) {
        DiskWait wait = new DiskWait(nanos, task);
        diskWaits.add(wait);
        world.at(nanos, this, wait);
    }

    /** Runs its task only once, even if {@link #finishDiskWork} has planned it a second time. */
    private final class DiskWait implements Runnable, Keeper {
        final long untilNanos;
        private Runnable task;

        DiskWait(long nanos, Runnable task) {
            untilNanos = world.elapsedNanos() + nanos;
            this.task = task;
        }

        @Override
        public void run() {
            if (diskWaits.remove(this)) {
                task.run();
                task = null;
            }
        }

        @Override
        public Iterable<?> kept() {
            return task instanceof Keeper keeper ? keeper.kept() : List.of();
        }
    }

    /** Returns how long the running burst has waited for the disk so far. */
    private long waitedNanos() {
        return running == null ? 0 : diskNanos.getAsLong() - diskNanosBefore;
    }

    /** Sets the handler for exceptions that escape a task. Without a handler, such an exception fails the test. */
    public void onLoopFailure(LoopFailureHandler handler) {
        failureHandler = handler;
    }

    /** Kills the process: nothing of it runs any more, and its connections are reset. */
    public void kill() {
        alive = false;
        world.killed(this);
    }

    /**
     * Creates a loop. When an idle loop gets a task, it runs the task after a random delay.
     *
     * @param maxDelayNanos the upper limit of this delay
     */
    public Loop loop(String name, long maxDelayNanos) {
        return loop(name, () -> maxDelayNanos);
    }

    /** Creates a loop like {@link #loop(String, long)}, with a limit that may change. */
    Loop loop(String name, LongSupplier maxDelayNanos) {
        VirtualLoop loop = new VirtualLoop(name, maxDelayNanos);
        loops.add(loop);
        return loop;
    }

    /**
     * Returns the network of this process. The handlers of its connections run on {@code loop}.
     *
     * @param outputMaxBytes how many unsent bytes a connection may have. A write that exceeds this limit closes the
     *     connection
     */
    public Network network(Loop loop, long outputMaxBytes) {
        return new Network() {
            @Override
            public void listen(InetSocketAddress address, Supplier<ConnectionHandler> handlers) {
                world.listen(address, new VirtualWorld.Endpoint(VirtualProcess.this, loop, outputMaxBytes, handlers));
            }

            @Override
            public void stopListening() {
                world.stopListening(VirtualProcess.this, loop);
            }

            @Override
            public void connect(InetSocketAddress address, ConnectionHandler handler) {
                var dialler = new VirtualWorld.Endpoint(VirtualProcess.this, loop, outputMaxBytes, () -> handler);
                world.at(lookUpNanos, dialler.process(), () -> world.connect(address, dialler));
            }
        };
    }

    /** Returns the tasks that this process has scheduled for later. */
    Iterable<?> scheduled() {
        return world.tasksOf(this);
    }

    /** A task that a loop has scheduled for later. */
    private record Timer(VirtualLoop loop, Runnable task) implements Runnable, Keeper {
        @Override
        public void run() {
            loop.execute(task);
        }

        @Override
        public Iterable<?> kept() {
            return List.of(task);
        }
    }

    private final class VirtualLoop implements Loop, Keeper {
        private final String name;
        private final LongSupplier maxDelayNanos;
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private final List<Runnable> hooks = new ArrayList<>();
        /** Whether a burst is planned or running. */
        private boolean busy;

        VirtualLoop(String name, LongSupplier maxDelayNanos) {
            this.name = name;
            this.maxDelayNanos = maxDelayNanos;
        }

        @Override
        public void execute(Runnable task) {
            if (running != this && waitedNanos() > 0) {
                afterDisk(waitedNanos(), new Timer(this, task));
                return;
            }
            tasks.add(task);
            if (!busy) {
                planBurst();
            }
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            world.at(timers.applyAsLong(delayNanos), VirtualProcess.this, new Timer(this, task));
        }

        @Override
        public Iterable<?> kept() {
            return tasks;
        }

        @Override
        public void atEndOfBurst(Runnable hook) {
            hooks.add(hook);
        }

        private void planBurst() {
            busy = true;
            long boundNanos = maxDelayNanos.getAsLong();
            long delayNanos = boundNanos == 0 ? 0 : world.random().nextLong(boundNanos);
            world.at(delayNanos, VirtualProcess.this, this::burst);
        }

        private void burst() {
            long stalledNanos = stalls.getOrDefault(name, 0L) - world.elapsedNanos();
            if (stalledNanos > 0) {
                world.at(Math.min(stalledNanos, STALL_STEP_NANOS), VirtualProcess.this, this::burst);
                return;
            }
            running = this;
            diskNanosBefore = diskNanos.getAsLong();
            try {
                for (int count = 0; alive && count < BURST_TASKS_MAX && !tasks.isEmpty(); count++) {
                    tasks.poll().run();
                }
                for (Runnable hook : hooks) {
                    if (alive) {
                        hook.run();
                    }
                }
            } catch (Throwable cause) { // as a real loop does
                failureHandler.onLoopFailure(name, cause);
            }
            long waitedNanos = waitedNanos();
            running = null;
            if (waitedNanos > 0) {
                afterDisk(waitedNanos, this::endBurst);
            } else {
                endBurst();
            }
        }

        private void endBurst() {
            busy = false;
            if (alive && !tasks.isEmpty()) {
                planBurst();
            }
        }
    }
}
