package io.ringleader.raft;

/**
 * Thrown when a replica is in a state that is impossible in Raft. The cause is a bug, a broken disk, or two clusters
 * that were mixed up. The node must stop, because it could lose data or return wrong data.
 */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message says which rule was broken. */
    public InvariantViolation(String message) {
        super(message);
    }
}
