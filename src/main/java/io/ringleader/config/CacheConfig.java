package io.ringleader.config;

import io.ringleader.config.ConfigFile.BadValueException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The table {@code [cache]} of a configuration file.
 *
 * @param prefixes items whose keys begin with one of these texts may be evicted when memory is needed. The empty text
 *     means all items
 */
public record CacheConfig(List<String> prefixes) {
    /** Nothing is ever evicted. */
    public static final CacheConfig NONE = new CacheConfig(List.of());

    static final int PREFIXES_MAX = 32;
    private static final int KEY_MAX_BYTES = 250;
    private static final String KEY = "cache.prefixes";
    /** Without a {@code KEY_PREFIX}, Django begins every key with this text. */
    private static final String DJANGO = ":1:";

    /** Copies the list. */
    public CacheConfig {
        prefixes = List.copyOf(prefixes);
    }

    static CacheConfig read(TableReader table, Problems problems) {
        List<String> prefixes = table.texts("prefixes", "[\"views:\", \"pages:\"]", CacheConfig::prefix);
        if (prefixes.size() > PREFIXES_MAX) {
            problems.error(
                    KEY,
                    "There are " + prefixes.size() + " prefixes.",
                    "Use at most " + PREFIXES_MAX + ". One short prefix can replace several longer ones.");
        }
        for (String prefix : prefixes) {
            if (!prefix.isEmpty() && DJANGO.startsWith(prefix)) {
                problems.warn(
                        KEY,
                        "Django puts \"" + DJANGO + "\" before all keys, including those of sessions. So with \""
                                + prefix + "\", sessions may be evicted.",
                        "Give the cache a KEY_PREFIX of its own, such as \"pages\", and write \"pages:\" here.");
            }
        }
        return new CacheConfig(prefixes);
    }

    private static String prefix(String text) throws BadValueException {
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
