package io.ringleader.config;

import static io.ringleader.config.Schema.CACHE_KEEP;
import static io.ringleader.config.Schema.CACHE_PREFIXES;
import static io.ringleader.config.Schema.FLUSH_ONLY_CACHES;
import static io.ringleader.config.Schema.REFUSE_FLUSH_ALL;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Compares how well two sets of settings protect items from evictions and from {@code flush_all}. */
public final class Protection {
    private static final List<Setting<Boolean>> FLAGS = List.of(REFUSE_FLUSH_ALL, FLUSH_ONLY_CACHES);

    private Protection() {}

    /** Returns a sentence for each protection that a change of the settings removes. */
    public static List<String> lost(Settings before, Settings after) {
        List<String> sentences = new ArrayList<>();
        List<String> exposed = exposed(before, after);
        if (!exposed.isEmpty()) {
            List<String> kept = after.get(CACHE_KEEP);
            sentences.add((exposed.contains("")
                            ? "All durable items"
                            : "Durable items with the prefixes " + Setting.toToml(exposed))
                    + " become evictable" + (kept.isEmpty() ? "." : ", except " + Setting.toToml(kept) + "."));
        }
        if (flushesAll(after) && !flushesAll(before)) {
            sentences.add("The next flush_all of any client will remove all items, including the durable items.");
        } else if (before.get(REFUSE_FLUSH_ALL) && !after.get(REFUSE_FLUSH_ALL)) {
            sentences.add("The next flush_all of any client will remove all evictable items.");
        }
        return sentences;
    }

    /** Returns {@code values} with each protection that only {@code other} has. */
    static Settings added(Settings values, Settings other) {
        Settings next = values;
        for (Setting<Boolean> flag : FLAGS) {
            next = other.get(flag) ? next.with(flag, true) : next;
        }
        if (exposed(other, values).isEmpty()) {
            return next;
        }
        List<String> cachedInBoth = union(other.get(CACHE_PREFIXES), values.get(CACHE_PREFIXES))
                .filter(prefix -> matches(values, CACHE_PREFIXES, prefix) && matches(other, CACHE_PREFIXES, prefix))
                .toList();
        return next.with(CACHE_PREFIXES, cachedInBoth)
                .with(
                        CACHE_KEEP,
                        union(other.get(CACHE_KEEP), values.get(CACHE_KEEP)).toList());
    }

    /** Returns {@code values} with each flag and each kept prefix that all files have, if {@code keep} has room for it. */
    static Settings addedByAll(Settings values, List<FileSettings> files) {
        Settings next = values;
        for (Setting<Boolean> flag : FLAGS) {
            next = files.stream().allMatch(file -> file.values().get(flag)) ? next.with(flag, true) : next;
        }
        List<String> inAll = new ArrayList<>(files.get(0).values().get(CACHE_KEEP));
        files.forEach(file -> inAll.retainAll(file.values().get(CACHE_KEEP)));
        List<String> kept = union(inAll, values.get(CACHE_KEEP)).toList();
        boolean grows = !values.get(CACHE_KEEP).containsAll(inAll);
        return grows && kept.size() <= CacheChecks.PREFIXES_MAX ? next.with(CACHE_KEEP, kept) : next;
    }

    /** Returns the prefixes of the keys that become evictable. Such a key gains a cached prefix, or loses a kept prefix. */
    private static List<String> exposed(Settings before, Settings after) {
        return union(after.get(CACHE_PREFIXES), before.get(CACHE_KEEP))
                .filter(key -> isEvictable(after, key) && !isEvictable(before, key))
                .toList();
    }

    private static boolean isEvictable(Settings values, String key) {
        return matches(values, CACHE_PREFIXES, key) && !matches(values, CACHE_KEEP, key);
    }

    private static boolean matches(Settings values, Setting<List<String>> prefixes, String key) {
        return values.get(prefixes).stream().anyMatch(key::startsWith);
    }

    private static boolean flushesAll(Settings values) {
        return !values.get(REFUSE_FLUSH_ALL) && !values.get(FLUSH_ONLY_CACHES);
    }

    private static Stream<String> union(List<String> one, List<String> other) {
        return Stream.concat(one.stream(), other.stream()).distinct();
    }
}
