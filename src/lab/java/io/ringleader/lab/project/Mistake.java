package io.ringleader.lab.project;

/** Ends a run. The message tells the student what went wrong. */
public final class Mistake extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Mistake(String message) {
        super(message);
    }
}
