package io.ringleader.lab.faults.power;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The items that one client may find after a power cut at each position of the disk's record. Only this client writes
 * its keys, with one command at a time. So the items must include all its acknowledged commands, and may include the
 * command in flight.
 */
final class History {
    record Allowed(Map<String, String> acknowledged, Map<String, String> inFlight) {
        static final Allowed EMPTY = new Allowed(Map.of(), Map.of());

        /** Describes how the items differ from the acknowledged items, unless they are allowed. */
        Optional<String> violation(Map<String, String> found) {
            if (found.equals(acknowledged) || found.equals(inFlight)) {
                return Optional.empty();
            }
            return Optional.of(Stream.concat(acknowledged.keySet().stream(), found.keySet().stream())
                    .distinct()
                    .sorted()
                    .filter(key -> !Objects.equals(found.get(key), acknowledged.get(key)))
                    .map(key -> "The key %s is %s, but after the last acknowledged command it was %s."
                            .formatted(key, describe(found.get(key)), describe(acknowledged.get(key))))
                    .collect(Collectors.joining("\n")));
        }

        private static String describe(String value) {
            return value == null ? "absent" : "\"%.12s\" (length %d)".formatted(value, value.length());
        }
    }

    private final NavigableMap<Long, Allowed> byPosition = new TreeMap<>();

    History(Allowed atBoot) {
        byPosition.put(0L, atBoot);
    }

    /** @param position the size of the record after the last answer, and before the client sends its next command */
    void add(long position, Allowed allowed) {
        byPosition.put(position, allowed);
    }

    Allowed at(long position) {
        return byPosition.floorEntry(position).getValue();
    }
}
