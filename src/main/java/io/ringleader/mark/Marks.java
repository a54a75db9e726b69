package io.ringleader.mark;

/**
 * Helps the simulator to reach code that seldom runs. Without a simulator in the process, each method only finds that a
 * static field is null.
 */
public final class Marks {
    /** A simulated run. */
    public interface Simulator {
        void reached(String place);

        /** Returns the same number for the same name throughout the run. */
        int size(String name, int least, int usual);
    }

    /** Null until the first simulated run. It is not volatile, because only threads that have set it need to see it. */
    private static ThreadLocal<Simulator> simulators;

    private Marks() {}

    /**
     * Marks a rare place. The simulator counts how often it gets here, and sometimes injects a fault at this moment.
     */
    public static void reached(String place) {
        if (isSimulated()) {
            simulators.get().reached(place);
        }
    }

    /**
     * Returns the usual size of a piece, batch or queue. In many simulated runs it returns a smaller size, so that a
     * few small commands reach the limit. All nodes of a run get the same size.
     */
    public static int size(String name, int least, int usual) {
        return isSimulated() ? simulators.get().size(name, least, usual) : usual;
    }

    /** Returns whether this thread runs a simulation. */
    public static boolean isSimulated() {
        return simulators != null && simulators.get() != null;
    }

    /** Runs the task on this thread, with this simulator. */
    public static void simulate(Simulator simulator, Runnable task) {
        synchronized (Marks.class) {
            simulators = simulators == null ? new ThreadLocal<>() : simulators;
        }
        simulators.set(simulator);
        try {
            task.run();
        } finally {
            simulators.remove();
        }
    }
}
