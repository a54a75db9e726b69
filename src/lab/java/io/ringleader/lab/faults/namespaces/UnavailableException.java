package io.ringleader.lab.faults.namespaces;

import java.io.IOException;

/** Thrown if this machine cannot run the cluster or inject the fault. The message says what is missing. */
public final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    UnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
