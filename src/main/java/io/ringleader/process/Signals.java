package io.ringleader.process;

import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** What this process does when it gets a signal. */
public final class Signals {
    private Signals() {}

    /**
     * Runs {@code reaction} on a new thread each time this process receives the signal. Only the class
     * {@code sun.misc.Signal} can do this. This method calls it by reflection, because the compiler prints warnings
     * about direct calls.
     *
     * @param name without SIG, for example {@code HUP}
     */
    public static void on(String name, Runnable reaction) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object run = MethodHandleProxies.asInterfaceInstance(
                    handler,
                    MethodHandles.dropArguments(
                            MethodHandles.lookup()
                                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                                    .bindTo(reaction),
                            0,
                            signal));
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), run);
        } catch (ReflectiveOperationException e) {
            // For example, Java does not handle signals if it was started with the flag -Xrs.
            throw new IllegalStateException("This Java cannot react to SIG" + name + ".", e);
        }
    }
}
