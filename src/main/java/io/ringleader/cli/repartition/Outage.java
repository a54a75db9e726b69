package io.ringleader.cli.repartition;

import io.ringleader.process.Signals;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Prints the steps of a repartition, and reacts to signals meanwhile. Only the command ends the outage, so it must outlive its
 * terminal, and must not end silently. Any thread may use this class.
 */
final class Outage {
    private static final int EXIT_BY_SIGNAL = 128;
    /** A stalled terminal blocks the last line, too. After this time, the process ends without the line. */
    private static final long LAST_LINE_MILLIS = 1_000;

    private final PrintWriter out;
    private final PrintWriter err;
    private volatile String state = "Nothing has changed.";
    private volatile boolean isExiting;

    Outage(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    /** From now on, the process ignores SIGHUP, and explains itself after SIGINT or SIGTERM. */
    void handleSignals() {
        try {
            Signals.on("HUP", () -> {});
            Map.of("INT", 2, "TERM", 15)
                    .forEach((name, number) -> Signals.on(name, () -> exit(name, number, Runtime.getRuntime()::halt)));
        } catch (IllegalStateException e) {
            err.println("WARNING: " + e.getMessage() + " If a signal ends this command, repeat it.");
        }
    }

    /** Never returns after a signal, because the last line may already say that nothing has changed. */
    void begin() {
        state = "The repartition is unfinished: CLIENTS MAY GET ERRORS until you repeat this command.";
        while (isExiting) {
            LockSupport.park();
        }
    }

    void end() {
        state = "The repartition has finished. Repeat this command to see the values for the configuration file.";
    }

    /** Takes no lock, because a stalled terminal would keep the lock from {@link #exit}. */
    void print(String step) {
        if (!isExiting) {
            out.println(step);
        }
    }

    void exit(String signal, int number, IntConsumer halt) {
        isExiting = true;
        CompletableFuture.delayedExecutor(LAST_LINE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> halt.accept(EXIT_BY_SIGNAL + number));
        err.println("\nringleader: ended by SIG" + signal + ". " + state);
        halt.accept(EXIT_BY_SIGNAL + number);
    }
}
