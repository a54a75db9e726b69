package io.ringleader.lab.bench;

/** Thrown if the servers have refused some of the keys that must be stored before a measurement. */
public final class IncompletePreload extends BenchException {
    private static final long serialVersionUID = 1L;

    IncompletePreload(String message) {
        super(message);
    }
}
