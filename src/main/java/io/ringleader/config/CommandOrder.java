package io.ringleader.config;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Which commands of a connection take effect in the order sent. The values of the option {@code --order}. */
public enum CommandOrder {
    /** All commands, with the exceptions in docs/guarantees.md. */
    CONNECTION,
    /** The commands for the same key. */
    KEY;

    public static Optional<CommandOrder> of(String word) {
        return Stream.of(values()).filter(each -> each.word().equals(word)).findFirst();
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
