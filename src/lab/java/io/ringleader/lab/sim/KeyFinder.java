package io.ringleader.lab.sim;

import io.ringleader.config.RingRecord;
import io.ringleader.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds keys that belong to a given partition. */
final class KeyFinder {
    private final Ring ring;
    private final String prefix;
    private final boolean hasPartitionKeys;
    /** For each partition, the first of the keys "key0", "key1" and so on that belong to it. */
    private final Map<Integer, List<String>> keysOf = new HashMap<>();

    private int count;

    KeyFinder(RingRecord record, String prefix) {
        this.prefix = prefix;
        ring = record.ring();
        hasPartitionKeys = record.hasPartitionKeys();
    }

    /** See {@link Target#tag}. */
    String tag(long number) {
        return hasPartitionKeys && number % 2 == 1 ? "{" + number + "}" : Long.toString(number);
    }

    int partitionOf(String key) {
        return ring.partitionOf(key.getBytes(StandardCharsets.US_ASCII), 0, key.length());
    }

    String keyOf(int partition, int number) {
        List<String> found = keysOf.computeIfAbsent(partition, _ -> new ArrayList<>());
        while (found.size() <= number) {
            String key = prefix + tag(count++);
            keysOf.computeIfAbsent(partitionOf(key), _ -> new ArrayList<>()).add(key);
        }
        return found.get(number);
    }
}
