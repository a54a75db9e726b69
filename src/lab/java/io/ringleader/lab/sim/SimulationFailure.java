package io.ringleader.lab.sim;

/**
 * Thrown when a promise was broken, or when a required event did not happen. It is an Error, so that no node handles it
 * like an exception of its own code.
 */
public final class SimulationFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    public SimulationFailure(String what) {
        super(what);
    }

    public SimulationFailure(String what, Throwable cause) {
        super(what, cause);
    }
}
