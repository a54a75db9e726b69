package io.ringleader.lab.bench;

/** Thrown if a load cannot be run. The message is for the user and says what to do. */
public class BenchException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param message a full sentence */
    public BenchException(String message) {
        super(message);
    }
}
