package io.ringleader.config;

import io.ringleader.ring.Layout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Checks the settings whose values are texts. */
final class Texts {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern FILE_MODE = Pattern.compile("0?[0-7]{3}");
    /** The variables of shells and templates, and hints such as {@code <your secret>}. A random text hardly ever matches. */
    private static final Pattern PLACEHOLDER = Pattern.compile(String.join(
            "|",
            "\\$+(\\{[A-Za-z_].*}|\\([A-Za-z_].*\\))",
            "\\$([A-Z]+|[A-Z][A-Z0-9]*(_[A-Z0-9]+)+|[a-z]+(_[a-z0-9]+)+)",
            "\\$?\\{\\{.*}}|<%.*%>|%[A-Z_]+%|`[a-z]+ .*`|<[A-Za-z _-]+>"));

    private static final int SECRET_MIN_LENGTH = 16;
    private static final int KEY_MAX_BYTES = 250;

    private Texts() {}

    /** Checks the name of a cluster or a zone. */
    static String name(String text) throws BadValueException {
        if (!NAME.matcher(text).matches()) {
            throw new BadValueException(
                    "\"" + text + "\" is not a name.",
                    "Use 1 to 64 letters, digits, dots, dashes and underscores, the first a letter or digit.");
        }
        return text;
    }

    static Path socketPath(Path path) throws BadValueException {
        int bytes = path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > Listening.LocalSocket.PATH_MAX_BYTES) {
            throw new BadValueException(
                    path + " has " + bytes + " bytes, and the system binds sockets only up to "
                            + Listening.LocalSocket.PATH_MAX_BYTES + ".",
                    "Use a shorter path, such as \"/run/ringleader/socket\".");
        }
        return path;
    }

    static int fileMode(String text) throws BadValueException {
        if (!FILE_MODE.matcher(text).matches()) {
            throw new BadValueException(
                    "\"" + text + "\" is no file mode.", "Write three octal digits, such as \"770\".");
        }
        return Integer.parseInt(text, 8);
    }

    static ReadPolicy.Mode readMode(String text) throws BadValueException {
        return switch (text) {
            case "index" -> ReadPolicy.Mode.INDEX;
            case "lease" -> ReadPolicy.Mode.LEASE;
            case "local" -> ReadPolicy.Mode.LOCAL;
            default ->
                throw new BadValueException(
                        "There are no \"" + text + "\" reads.", "Write \"index\", \"local\" or \"lease\".");
        };
    }

    static Layout layout(String text) throws BadValueException {
        for (Layout layout : Layout.values()) {
            if (layout.word().equals(text)) {
                return layout;
            }
        }
        throw new BadValueException("There is no placement \"" + text + "\".", "Write \"spread\" or \"copysets\".");
    }

    /** The message does not contain the secret, because errors may be logged. */
    static String secret(String text) throws BadValueException {
        if (text.length() < SECRET_MIN_LENGTH) {
            throw new BadValueException(
                    "It has only " + text.length() + " characters.",
                    "Use at least " + SECRET_MIN_LENGTH + " random ones.");
        }
        return text;
    }

    /** Returns whether a tool or a person should have replaced this text by a secret. */
    static boolean isPlaceholder(String text) {
        return PLACEHOLDER.matcher(text.strip()).matches();
    }

    /** Checks a prefix of keys. */
    static String prefix(String text) throws BadValueException {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > KEY_MAX_BYTES) {
            throw new BadValueException(
                    "A prefix has " + bytes + " bytes, but a key has at most " + KEY_MAX_BYTES + ".", "Shorten it.");
        } else if (text.chars().anyMatch(c -> c <= ' ')) {
            throw new BadValueException(
                    "\"" + text + "\" has a space or a control character, which keys cannot have.",
                    "Write each prefix in quotes of its own.");
        } else if (text.endsWith("*")) {
            throw new BadValueException(
                    "\"" + text + "\" ends with a star, but a prefix is not a pattern.",
                    "Write \"" + text.replaceFirst("\\*+$", "") + "\".");
        }
        return text;
    }
}
