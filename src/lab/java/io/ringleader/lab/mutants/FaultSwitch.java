package io.ringleader.lab.mutants;

import java.util.Collection;
import java.util.Set;
import java.util.function.Supplier;

/** Switches the faults that {@link Weaver#weaveFaults} has compiled into the program. Each thread has its own choice. */
public final class FaultSwitch {
    private static final InheritableThreadLocal<Set<String>> ON = new InheritableThreadLocal<>();

    private FaultSwitch() {}

    /** Called by the woven code. */
    public static boolean isOn(String fault) {
        Set<String> on = ON.get();
        return on != null && on.contains(fault);
    }

    /** Runs the task with the faults of these names. Threads that the task starts have the same faults. */
    static <T> T with(Collection<String> faults, Supplier<T> task) {
        ON.set(Set.copyOf(faults));
        try {
            return task.get();
        } finally {
            ON.remove();
        }
    }
}
