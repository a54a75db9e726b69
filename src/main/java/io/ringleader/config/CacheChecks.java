package io.ringleader.config;

import java.util.List;

/** Checks whether the settings for caches fit together. */
record CacheChecks(Settings settings, Problems problems) {
    static final int PREFIXES_MAX = 32;

    /** Without a {@code KEY_PREFIX}, Django begins every key with this text. */
    private static final String DJANGO = ":1:";

    void run() {
        checkList(
                Schema.CACHE_PREFIXES,
                "Remove \"\". Or, to protect those prefixes, move them to cache.keep (--cache-keep).");
        checkList(Schema.CACHE_KEEP, "Remove \"\".");
        List<String> prefixes = settings.get(Schema.CACHE_PREFIXES);
        if (settings.get(Schema.FLUSH_ONLY_CACHES) && prefixes.isEmpty()) {
            problems.error(
                    Schema.FLUSH_ONLY_CACHES.key(),
                    "No key is cached, so flush_all would remove nothing.",
                    "Name the caches in cache.prefixes (--cache-prefix), or set refuse_flush_all instead.");
        }
        if (settings.get(Schema.FLUSH_ONLY_CACHES) && settings.get(Schema.REFUSE_FLUSH_ALL)) {
            problems.warn(
                    Schema.FLUSH_ONLY_CACHES.key(),
                    "With refuse_flush_all, nodes refuse each flush_all, so clients cannot clear the caches either.",
                    "Remove one of the two settings.");
        }
        prefixes.forEach(this::checkPrefix);
        settings.get(Schema.CACHE_KEEP).forEach(keep -> checkKept(keep, prefixes));
    }

    private void checkKept(String keep, List<String> prefixes) {
        if (prefixes.stream().noneMatch(prefix -> keep.startsWith(prefix) || prefix.startsWith(keep))) {
            problems.warn(
                    Schema.CACHE_KEEP.key(),
                    Setting.toToml(keep) + " protects nothing, because it begins with none of the cached prefixes "
                            + Setting.toToml(prefixes) + ".",
                    "Write the whole beginning of the keys, as \"ringleader keys\" shows it.");
        }
    }

    private void checkList(Setting<List<String>> setting, String remedyForAll) {
        List<String> list = settings.get(setting);
        if (list.size() > PREFIXES_MAX) {
            problems.error(
                    setting.key(),
                    "There are " + list.size() + " prefixes.",
                    "Use at most " + PREFIXES_MAX + ". One short prefix can replace several longer ones.");
        }
        if (list.contains("") && list.stream().anyMatch(prefix -> !prefix.isEmpty())) {
            problems.warn(
                    setting.key(), "\"\" stands for all keys, so the other prefixes have no effect.", remedyForAll);
        }
    }

    private void checkPrefix(String prefix) {
        List<String> kept = settings.get(Schema.CACHE_KEEP);
        kept.stream()
                .filter(prefix::startsWith)
                .findFirst()
                .ifPresent(keep -> problems.warn(
                        Schema.CACHE_KEEP.key(),
                        "\"" + keep + "\" keeps all items of the cached prefix \"" + prefix
                                + "\", so none of them is evicted.",
                        "Keep a longer prefix."));
        if (!prefix.isEmpty()
                && DJANGO.startsWith(prefix)
                && kept.stream().noneMatch(keep -> keep.startsWith(DJANGO))) {
            problems.warn(
                    Schema.CACHE_PREFIXES.key(),
                    "Django puts \"" + DJANGO + "\" before all keys, including those of sessions. So with \"" + prefix
                            + "\", sessions may be evicted.",
                    "Give the cache a KEY_PREFIX of its own, such as \"pages\", and write \"pages:\" here.");
        }
    }
}
