package io.ringleader.config;

import io.ringleader.config.ConfigFile.BadValueException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The table {@code [cache]} of a configuration file.
 *
 * @param prefixes items whose keys begin with one of these texts may be evicted when memory is needed. The empty text
 *     means all items
 * @param kept items whose keys begin with one of these texts are never evicted
 * @param flushesOnlyCaches whether {@code flush_all} removes only the items that may be evicted
 */
public record CacheConfig(List<String> prefixes, List<String> kept, boolean flushesOnlyCaches) {
    /** Nothing is ever evicted. */
    public static final CacheConfig NONE = new CacheConfig(List.of(), List.of(), false);

    static final int PREFIXES_MAX = 32;
    private static final int KEY_MAX_BYTES = 250;
    private static final String KEY = "cache.prefixes";
    private static final String KEEP = "cache.keep";
    /** Without a {@code KEY_PREFIX}, Django begins every key with this text. */
    private static final String DJANGO = ":1:";

    /** Copies the lists. */
    public CacheConfig {
        prefixes = List.copyOf(prefixes);
        kept = List.copyOf(kept);
    }

    static CacheConfig read(TableReader table, boolean flushesOnlyCaches, Problems problems) {
        CacheConfig cache = new CacheConfig(
                table.texts("prefixes", "[\"views:\", \"pages:\"]", CacheConfig::prefix),
                table.texts("keep", "[\"app:session:\"]", CacheConfig::prefix),
                flushesOnlyCaches);
        check(KEY, cache.prefixes, problems);
        check(KEEP, cache.kept, problems);
        cache.checkUse(problems);
        return cache;
    }

    private static void check(String key, List<String> list, Problems problems) {
        if (list.size() > PREFIXES_MAX) {
            problems.error(
                    key,
                    "There are " + list.size() + " prefixes.",
                    "Use at most " + PREFIXES_MAX + ". One short prefix can replace several longer ones.");
        }
        if (list.contains("") && list.stream().anyMatch(prefix -> !prefix.isEmpty())) {
            problems.warn(
                    key,
                    "\"\" stands for all keys, so the other prefixes have no effect.",
                    key.equals(KEY)
                            ? "Remove \"\". Or, to protect those prefixes, move them to cache.keep (--cache-keep)."
                            : "Remove \"\".");
        }
    }

    private void checkUse(Problems problems) {
        if (flushesOnlyCaches && prefixes.isEmpty()) {
            problems.error(
                    "cluster.flush_only_caches",
                    "No key is cached, so flush_all would remove nothing.",
                    "Name the caches in cache.prefixes (--cache-prefix), or set refuse_flush_all instead.");
        }
        for (String prefix : prefixes) {
            kept.stream()
                    .filter(prefix::startsWith)
                    .findFirst()
                    .ifPresent(keep -> problems.warn(
                            KEEP,
                            "\"" + keep + "\" keeps all items of the cached prefix \"" + prefix
                                    + "\", so none of them is evicted.",
                            "Keep a longer prefix."));
        }
        for (String prefix : prefixes) {
            if (!prefix.isEmpty()
                    && DJANGO.startsWith(prefix)
                    && kept.stream().noneMatch(keep -> keep.startsWith(DJANGO))) {
                problems.warn(
                        KEY,
                        "Django puts \"" + DJANGO + "\" before all keys, including those of sessions. So with \""
                                + prefix + "\", sessions may be evicted.",
                        "Give the cache a KEY_PREFIX of its own, such as \"pages\", and write \"pages:\" here.");
            }
        }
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
