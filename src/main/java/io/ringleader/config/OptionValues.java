package io.ringleader.config;

import java.nio.file.Path;

/**
 * Checks the values of options by the rules of the configuration file. For a wrong value, each method throws an
 * {@link IllegalArgumentException} that says what would be right.
 */
public final class OptionValues {
    private interface Check<T> {
        T run() throws BadValueException;
    }

    private OptionValues() {}

    /** Checks the name of a cluster or a zone. */
    public static String name(String text) {
        return checked(() -> Texts.name(text));
    }

    public static int fileMode(String octalDigits) {
        return checked(() -> Texts.fileMode(octalDigits));
    }

    /** Returns the absolute path of a unix socket. */
    public static Path socketPath(String text) {
        return checked(() -> Texts.socketPath(Path.of(text).toAbsolutePath().normalize()));
    }

    private static <T> T checked(Check<T> check) {
        try {
            return check.run();
        } catch (BadValueException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
