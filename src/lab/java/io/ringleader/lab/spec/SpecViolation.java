package io.ringleader.lab.spec;

/**
 * Thrown if a real server did something that no action of the specification allows, or if a safety property does not
 * hold.
 */
public final class SpecViolation extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public SpecViolation(String message) {
        super(message);
    }
}
