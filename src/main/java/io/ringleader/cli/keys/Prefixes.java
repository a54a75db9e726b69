package io.ringleader.cli.keys;

import io.ringleader.store.KeyRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the prefixes whose keys take the most memory. A prefix ends with a separator, such as a colon.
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

    private Prefixes() {}

    /** Returns the rows of at most {@code most} prefixes. Each row is followed by the rows of its longer prefixes. */
    static List<Row> largest(Iterable<KeyRecord> keys, Totals all, int most) {
        Prefixes prefixes = new Prefixes();
        long strideBytes = Math.max(1, all.bytes() / SAMPLES);
        long bytes = 0;
        for (KeyRecord key : keys) {
            boolean isSample = (bytes + key.sizeBytes()) / strideBytes > bytes / strideBytes;
            bytes += key.sizeBytes();
            if (isSample || prefixes.candidates < FIRST_CANDIDATES) {
                prefixes.candidatesOf(key, true);
            }
        }
        for (KeyRecord key : keys) {
            prefixes.candidatesOf(key, false).forEach(candidate -> candidate.totals = candidate.totals.plus(key));
        }
        prefixes.root.totals = all;
        List<Candidate> shown = new ArrayList<>();
        prefixes.collect(prefixes.root, shown);
        shown.sort(LARGEST_FIRST);
        List<Row> rows = new ArrayList<>();
        prefixes.addRows(prefixes.root, 0, shown.subList(0, Math.min(most, shown.size())), rows);
        return rows;
    }

    /** @param adds whether to make all prefixes of the key candidates */
    private List<Candidate> candidatesOf(KeyRecord record, boolean adds) {
        String key = new String(record.key(), StandardCharsets.ISO_8859_1);
        List<Candidate> found = new ArrayList<>();
        Candidate last = root;
        for (int i = 0; i < key.length() && found.size() < DEPTH_MAX; i++) {
            if (SEPARATORS.indexOf(key.charAt(i)) >= 0) {
                String prefix = key.substring(0, i + 1);
                if (adds && last.longer.putIfAbsent(prefix, new Candidate(prefix)) == null) {
                    candidates++;
                }
                last = last.longer.get(prefix);
                if (last == null) {
                    break;
                }
                found.add(last);
            }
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
