package io.ringleader.lab.faults.jepsen;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The keys of a workload. A few are in use at a time. After a certain number of commands or unknown outcomes, a new key
 * replaces an old one. Otherwise the checker would search too long for an order of its operations. Any thread may use
 * this class.
 */
final class KeyPool {
    /**
     * The limit is low, because unknown outcomes make the search long: such an operation may be anywhere in the order,
     * or missing.
     */
    private static final int UNKNOWN_MAX = 3;

    /** @param ordinal how many operations all clients have sent for this key before */
    record Pick(String key, int ordinal) {}

    private static final class Use {
        final String key;
        int asked;
        int unknown;

        Use(String key) {
            this.key = key;
        }
    }

    private final String prefix;
    private final int operationsPerKey;
    private final List<Use> active = new ArrayList<>();
    private final Map<String, Use> uses = new HashMap<>();
    private final List<String> all = new ArrayList<>();

    /** @param activeKeys the number of keys in use at a time */
    KeyPool(String prefix, int activeKeys, int operationsPerKey) {
        this.prefix = prefix;
        this.operationsPerKey = operationsPerKey;
        for (int i = 0; i < activeKeys; i++) {
            active.add(next());
        }
    }

    private Use next() {
        Use use = new Use(prefix + all.size());
        all.add(use.key);
        uses.put(use.key, use);
        return use;
    }

    synchronized Pick pick(Random random) {
        int at = random.nextInt(active.size());
        Use use = active.get(at);
        if (use.asked >= operationsPerKey || use.unknown >= UNKNOWN_MAX) {
            use = next();
            active.set(at, use);
        }
        return new Pick(use.key, use.asked++);
    }

    synchronized void outcomeUnknown(String key) {
        Use use = uses.get(key);
        if (use != null) {
            use.unknown++;
        }
    }

    /** All keys that have ever been in use. */
    synchronized List<String> all() {
        return List.copyOf(all);
    }
}
