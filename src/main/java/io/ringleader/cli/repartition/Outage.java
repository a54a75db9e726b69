package io.ringleader.cli.repartition;

import io.ringleader.cli.common.Signals;
import java.io.PrintWriter;
import java.util.Map;

/**
 * Prints the steps of a repartition, and reacts to signals meanwhile. Only the command ends the outage, so it must outlive its
 * terminal, and must not end silently. Any thread may use this class.
 */
final class Outage {
    private static final int EXIT_BY_SIGNAL = 128;

    private final PrintWriter out;
    private final PrintWriter err;
    private String state = "Nothing has changed.";

    Outage(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    /** From now on, the process ignores SIGHUP, and explains itself after SIGINT or SIGTERM. */
    void handleSignals() {
        try {
            Signals.on("HUP", () -> {});
            Map.of("INT", 2, "TERM", 15).forEach((name, number) -> Signals.on(name, () -> exit(name, number)));
        } catch (IllegalStateException e) {
            err.println("WARNING: " + e.getMessage() + " If a signal ends this command, repeat it.");
        }
    }

    synchronized void begin() {
        state = "The repartition is unfinished: CLIENTS GET ERRORS until you repeat this command.";
    }

    synchronized void end() {
        state = "The repartition has finished. Repeat this command to see the values for the configuration file.";
    }

    synchronized void print(String step) {
        out.println(step);
    }

    /** Keeps the lock, so that no step follows the last line. */
    private synchronized void exit(String signal, int number) {
        err.println("\nringleader: ended by SIG" + signal + ". " + state);
        Runtime.getRuntime().halt(EXIT_BY_SIGNAL + number);
    }
}
