package io.ringleader.lab.ringletjudge;

import java.util.Locale;

/** A broken promise, which ends a run. */
final class Damage extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The same for all damages of one kind, so that a shorter run still shows the same mistake. */
    final String format;

    Damage(String format, Object... details) {
        super(String.format(Locale.ROOT, format, details), null, false, false);
        this.format = format;
    }
}
