package io.ringleader.config;

import java.util.Locale;

/** Which commands of a connection take effect in the order sent. The values of the option {@code --order}. */
public enum CommandOrder {
    /** All commands, with the exceptions in docs/guarantees.md. */
    CONNECTION,
    /** The commands for the same key. */
    KEY;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
