package io.ringleader.cli.importer;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts the items that an import has copied, and the items that it has not copied. Any thread may use this object. */
final class ImportTally {
    /**
     * @param items how many items were not copied for the same reason
     * @param example a text with the key of one of these items, for the user; may be empty
     */
    private record Count(long items, String example) {}

    /** Maps each reason to the number of items that were not copied because of it. */
    private final Map<String, Count> notCopied = new TreeMap<>();

    private long copied;
    private long gone;

    private boolean complete = true;

    synchronized void copied() {
        copied++;
    }

    synchronized void gone(long items) {
        gone += items;
        notCopied(items, "expired or deleted", "");
    }

    synchronized void same() {
        notCopied(1, "already in the cluster", "");
    }

    synchronized void different(byte[] key) {
        notCopied(1, "in the cluster with another value, flags or time to live", example(key));
    }

    /** Counts an item that memcached has and the cluster lacks. Then the import is not complete. */
    synchronized void leftOut(String reason, byte[] key) {
        complete = false;
        notCopied(1, reason, example(key));
    }

    /** Like {@link #leftOut(String, byte[])}, for several items. */
    synchronized void leftOut(long items, String reason) {
        complete = false;
        notCopied(items, reason, "");
    }

    /** Replaces control characters, which would disturb a terminal. */
    private static String example(byte[] key) {
        return " (such as " + new String(key, StandardCharsets.UTF_8).replaceAll("\\p{Cc}", "?") + ")";
    }

    private void notCopied(long items, String reason, String example) {
        if (items > 0) {
            notCopied.merge(
                    reason, new Count(items, example), (all, more) -> new Count(all.items + items, all.example));
        }
    }

    synchronized long items() {
        return copied;
    }

    synchronized long goneItems() {
        return gone;
    }

    synchronized boolean isEmpty() {
        return copied == 0 && notCopied.isEmpty();
    }

    synchronized boolean isComplete() {
        return complete;
    }

    @Override
    public synchronized String toString() {
        return String.format(Locale.ROOT, "Items copied: %,d", copied)
                + notCopied.entrySet().stream()
                        .map(reason -> String.format(
                                Locale.ROOT,
                                "%,d %s%s",
                                reason.getValue().items,
                                reason.getKey(),
                                reason.getValue().example))
                        .collect(Collectors.joining(", ", notCopied.isEmpty() ? "" : ". Not copied: ", "."));
    }
}
