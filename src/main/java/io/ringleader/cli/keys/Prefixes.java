package io.ringleader.cli.keys;

import io.ringleader.ring.Ring;
import io.ringleader.store.item.KeyRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds the prefixes whose keys take the most memory. A prefix ends with a separator, such as a colon. To find the
 * largest partition keys, this class treats the partition key of a key as its only prefix.
 *
 * <p>There may be as many prefixes as keys, as in {@code user:17:name}. So a first pass over the keys chooses a limited
 * number of candidates, and a second pass counts them exactly.
 */
final class Prefixes {
    private static final String SEPARATORS = ":./|_-#";
    private static final int DEPTH_MAX = 8;
    /** The prefixes of the first keys are candidates, up to this number. So a small cluster shows all its prefixes. */
    private static final int FIRST_CANDIDATES = 50_000;
    /** After that, one key in each such share of all bytes adds its prefixes. So a large prefix is not missed. */
    private static final int SAMPLES = 10_000;
    /** A longer prefix is shown if it has at least 1 / SHARE of the bytes of the shorter prefix. */
    private static final int SHARE = 20;

    /**
     * @param depth 0 if no other row has a part of this prefix. Otherwise the totals are a part of the totals of the
     *     last row with a lower depth
     */
    record Row(byte[] prefix, int depth, Totals totals) {}

    /** A prefix, with one character for each byte. */
    private static final class Candidate {
        final String prefix;
        final Map<String, Candidate> longer = new HashMap<>();
        Totals totals = Totals.NONE;

        Candidate(String prefix) {
            this.prefix = prefix;
        }
    }

    private static final Comparator<Candidate> LARGEST_FIRST = Comparator.<Candidate>comparingLong(
                    candidate -> -candidate.totals.bytes())
            .thenComparing(candidate -> candidate.prefix);

    private final Candidate root = new Candidate("");
    private int candidates;

    /** Returns the prefixes of a key, the shortest first. */
    private final Function<byte[], List<String>> prefixesOf;

    private Prefixes(Function<byte[], List<String>> prefixesOf) {
        this.prefixesOf = prefixesOf;
    }

    /** Returns the rows of at most {@code most} prefixes. Each row is followed by the rows of its longer prefixes. */
    static List<Row> largest(Iterable<KeyRecord> keys, Totals all, int most) {
        return new Prefixes(Prefixes::upToSeparators).rows(keys, all, most);
    }

    /** Returns the rows of at most {@code most} partition keys, each with its braces. */
    static List<Row> largestPartitionKeys(Iterable<KeyRecord> keys, Totals all, int most) {
        return new Prefixes(Prefixes::partitionKey).rows(keys, all, most);
    }

    private static List<String> upToSeparators(byte[] key) {
        List<String> found = new ArrayList<>();
        for (int i = 0; i < key.length && found.size() < DEPTH_MAX; i++) {
            if (SEPARATORS.indexOf(key[i]) >= 0) {
                found.add(new String(key, 0, i + 1, StandardCharsets.ISO_8859_1));
            }
        }
        return found;
    }

    private static List<String> partitionKey(byte[] key) {
        byte[] found = Ring.partitionKey(key);
        return found.length == 0 ? List.of() : List.of("{" + new String(found, StandardCharsets.ISO_8859_1) + "}");
    }

    private List<Row> rows(Iterable<KeyRecord> keys, Totals all, int most) {
        long strideBytes = Math.max(1, all.bytes() / SAMPLES);
        long bytes = 0;
        for (KeyRecord key : keys) {
            boolean isSample = (bytes + key.sizeBytes()) / strideBytes > bytes / strideBytes;
            bytes += key.sizeBytes();
            if (isSample || candidates < FIRST_CANDIDATES) {
                candidatesOf(key, true);
            }
        }
        for (KeyRecord key : keys) {
            candidatesOf(key, false).forEach(candidate -> candidate.totals = candidate.totals.plus(key));
        }
        root.totals = all;
        List<Candidate> shown = new ArrayList<>();
        collect(root, shown);
        shown.sort(LARGEST_FIRST);
        List<Row> rows = new ArrayList<>();
        addRows(root, 0, shown.subList(0, Math.min(most, shown.size())), rows);
        return rows;
    }

    /** @param adds whether to make all prefixes of the key candidates */
    private List<Candidate> candidatesOf(KeyRecord record, boolean adds) {
        List<Candidate> found = new ArrayList<>();
        Candidate last = root;
        for (String prefix : prefixesOf.apply(record.key())) {
            if (adds && last.longer.putIfAbsent(prefix, new Candidate(prefix)) == null) {
                candidates++;
            }
            last = last.longer.get(prefix);
            if (last == null) {
                break;
            }
            found.add(last);
        }
        return found;
    }

    /**
     * Returns the longer prefixes that are worth a row, largest first. If all keys with {@code a:} begin with
     * {@code a:b:}, then only {@code a:b:} gets a row.
     */
    private List<Candidate> below(Candidate shorter) {
        List<Candidate> below = new ArrayList<>();
        for (Candidate candidate : shorter.longer.values()) {
            boolean isLarge = candidate.totals.bytes() * SHARE >= shorter.totals.bytes();
            boolean isShared = candidate.totals.items() > 1;
            if (shorter == root ? isLarge || isShared : isLarge && isShared) {
                List<Candidate> next = below(candidate);
                below.add(next.size() == 1 && next.get(0).totals.equals(candidate.totals) ? next.get(0) : candidate);
            }
        }
        below.sort(LARGEST_FIRST);
        return below;
    }

    private void collect(Candidate shorter, List<Candidate> all) {
        for (Candidate candidate : below(shorter)) {
            all.add(candidate);
            collect(candidate, all);
        }
    }

    private void addRows(Candidate shorter, int depth, List<Candidate> shown, List<Row> rows) {
        for (Candidate candidate : below(shorter)) {
            if (shown.contains(candidate)) {
                rows.add(new Row(candidate.prefix.getBytes(StandardCharsets.ISO_8859_1), depth, candidate.totals));
                addRows(candidate, depth + 1, shown, rows);
            }
        }
    }
}
