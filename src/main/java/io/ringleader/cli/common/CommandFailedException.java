package io.ringleader.cli.common;

/** Thrown if a command fails. The message is for the user and says what to do. */
public final class CommandFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandFailedException(String message) {
        super(message);
    }
}
