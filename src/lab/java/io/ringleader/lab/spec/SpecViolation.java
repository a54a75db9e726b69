package io.ringleader.lab.spec;

/**
 * Thrown if a real server did something that no action of the specification allows, or if a safety property does not
 * hold.
 */
public final class SpecViolation extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final String property;
    private final String reason;

    public SpecViolation(String message) {
        super(message);
        this.property = "";
        this.reason = message;
    }

    SpecViolation(String property, String reason, Server server) {
        super(property + " does not hold: " + reason + ". It is " + server + ".");
        this.property = property;
        this.reason = reason;
    }

    /** Returns the name of the property that does not hold. Empty if the violation has only a message. */
    public String property() {
        return property;
    }

    /** Returns what is wrong, without the state of the server. */
    public String reason() {
        return reason;
    }
}
