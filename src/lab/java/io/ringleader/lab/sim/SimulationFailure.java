package io.ringleader.lab.sim;

/**
 * Thrown when a promise was broken, or when a required event did not happen. It is an Error, so that no node handles it
 * like an exception of its own code.
 */
public final class SimulationFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final FailureKind kind;

    /** Creates a failure of safety. */
    public SimulationFailure(String what) {
        this(what, null);
    }

    /** Creates a failure of safety, unless the cause is a failure of another kind. */
    public SimulationFailure(String what, Throwable cause) {
        this(cause instanceof SimulationFailure failure ? failure.kind : FailureKind.SAFETY, what, cause);
    }

    public SimulationFailure(FailureKind kind, String what, Throwable cause) {
        super(what, cause);
        this.kind = kind;
    }

    public FailureKind kind() {
        return kind;
    }

    /** Returns the first line of the message, without the announcement of the events that follow it. */
    public String summary() {
        return getMessage().lines().findFirst().orElse("").replace(" What happened:", "");
    }

    /**
     * Returns the check that has failed, without the details of this run. Failures of the same check probably have the same
     * cause.
     */
    public String check() {
        String first = "";
        for (Throwable each = this; each != null; each = each.getCause()) {
            first = each instanceof SimulationFailure
                    ? each.getMessage()
                    : each.getClass().getSimpleName();
        }
        return first.split(": |\\. |\n", 2)[0].replaceAll("\\d+", "N");
    }
}
