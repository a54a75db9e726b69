package io.ringleader.cli.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.common.Spool;
import io.ringleader.store.item.ItemRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The keys of a running memcached. The command that lists them depends on the release:
 *
 * <ul>
 *   <li>Since 1.6.9, {@code lru_crawler metadump hash} lists all keys.
 *   <li>Since 1.4.31, {@code lru_crawler metadump all} lists the keys in the order of their last use. If clients read
 *       an item meanwhile, the list may lack this item.
 *   <li>Before that, and if the crawler is off, {@code stats cachedump} lists at most 2 MiB of keys for each size class.
 * </ul>
 *
 * If the list may be incomplete, this class compares its length with the number of items in memcached.
 *
 * @param pauseMillis how long to wait before memcached is asked again
 */
record MemcachedKeys(Memcached memcached, ImportTally tally, int pauseMillis) implements ItemSource {
    private static final int ATTEMPTS = 120;
    private static final byte[] NO_VALUE = {};
    private static final Pattern METADUMP =
            Pattern.compile("key=((?:[^%\\s]|%\\p{XDigit}{2})++) exp=(-?\\d{1,12}) .*?(?:size=(\\d{1,12}).*)?");
    private static final Pattern CACHEDUMP =
            Pattern.compile("ITEM (.+) \\[(\\d{1,12}) b; (\\d{1,12}) s]", Pattern.DOTALL);
    private static final Pattern SIZE_CLASS = Pattern.compile("items:(\\d+):number");

    /** The ways to list keys, with what the operator can do if keys are missing. */
    private enum Listing {
        BY_HASH(""),
        BY_USE("before 1.6.9 it may skip keys that clients use; repeat the command"),
        CRAWLER_IS_OFF("send it \"lru_crawler enable\", and repeat the command"),
        NO_CRAWLER("before 1.4.31 it lists only 2 MiB of keys for each size of items, and no key with a zero byte");

        final String advice;

        Listing(String advice) {
            this.advice = advice;
        }
    }

    /**
     * Copies the whole list of keys into a temporary file first, and then passes the keys to the taker. memcached holds
     * locks while it sends the list, so it should not have to wait for the taker. Each line of the file has the key in
     * URL encoding, the expiry by the clock of memcached, and the size.
     */
    @Override
    public void list(Taker taker) throws IOException, InterruptedException {
        Path list = Files.createTempFile(Spool.directory(), "ringleader-import", ".keys");
        try {
            long storedBefore = Memcached.number(stats(), "total_items");
            Listing listing;
            try {
                listing = writeList(list);
            } catch (IOException e) {
                throw memcached.failure(e);
            }
            if (listing == Listing.BY_HASH) {
                pass(list, taker);
                return;
            }
            long listed = differentKeys(list);
            if (listing == Listing.BY_USE && oldItems(storedBefore) > listed) {
                removeExpiredItems();
            }
            long unlisted = oldItems(storedBefore) - listed;
            pass(list, taker);
            taker.await();
            // Old releases cut some keys off, for example at a zero byte. The item of such a key seems to be deleted,
            // but memcached still counts it.
            unlisted = Math.max(unlisted, oldItems(storedBefore) - (listed - tally.goneItems()));
            if (unlisted > 0) {
                tally.leftOut(unlisted, "not listed by memcached (" + listing.advice + ")");
            }
        } finally {
            Files.delete(list);
        }
    }

    private void pass(Path list, Taker taker) throws IOException, InterruptedException {
        long all = Files.size(list);
        long done = 0;
        try (BufferedReader lines = Files.newBufferedReader(list, ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                done += line.length() + 1;
                String[] words = line.split(" ");
                byte[] key = URLDecoder.decode(words[0], ISO_8859_1).getBytes(ISO_8859_1);
                ItemRecord item = new ItemRecord(key, 0, expiry(Long.parseLong(words[1])), false, NO_VALUE);
                taker.take(item, Long.parseLong(words[2]), done, all);
            }
        }
    }

    /** A list gives an item without expiry the time -1 or 0. Before 1.4.26, it gives the start of memcached instead. */
    private long expiry(long seconds) {
        return seconds <= memcached.startedSeconds() ? ItemRecord.NEVER : seconds * 1_000 + memcached.behindMillis();
    }

    private Listing writeList(Path list) throws IOException, InterruptedException {
        Listing listing = memcached.isSince(1, 6, 9) ? Listing.BY_HASH : Listing.BY_USE;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try (Writer out = Files.newBufferedWriter(list, ISO_8859_1)) {
                String end = metadump(listing == Listing.BY_HASH ? "hash" : "all", out);
                if (end.equals("END") || end.startsWith("NOTSTARTED")) { // NOTSTARTED: memcached has no items
                    return listing;
                } else if (end.startsWith("BADCLASS") && listing == Listing.BY_HASH) {
                    listing = Listing.BY_USE;
                } else if (end.startsWith("BUSY") || end.startsWith("ERROR locked")) {
                    Thread.sleep(pauseMillis);
                } else if (end.equals("ERROR") || end.endsWith("lru crawler disabled")) {
                    cachedump(out);
                    return end.equals("ERROR") ? Listing.NO_CRAWLER : Listing.CRAWLER_IS_OFF;
                } else {
                    throw refusal(end, "lru_crawler metadump");
                }
            }
        }
        throw new IOException("its lru_crawler is busy all the time. Try again later");
    }

    private static IOException refusal(String reply, String command) {
        return new IOException("it does not list its keys: it answers \"" + reply + "\" to \"" + command + "\""
                + (reply.endsWith("not allowed") ? ", because it runs with -X" : ""));
    }

    /** Copies the keys that the crawler lists. Returns the line that ends the list: END, or an error. */
    private String metadump(String which, Writer out) throws IOException {
        try (NodeConnection connection = memcached.connect()) {
            connection.send("lru_crawler metadump " + which + "\r\n");
            while (true) {
                // Before 1.5.4, a list has no END. So ask for the version: memcached answers after the list. It notices
                // this command only if the command arrives after the list has begun.
                for (int i = 0; i < ATTEMPTS && !memcached.isSince(1, 5, 4) && connection.isQuiet(pauseMillis); i++) {
                    connection.send("version\r\n");
                }
                String line = connection.line();
                Matcher item = METADUMP.matcher(line);
                if (line.endsWith("VERSION " + memcached.version())) { // before 1.4.34, the last key may be cut off
                    return "END";
                } else if (item.matches()) {
                    String bytes = item.group(3) == null ? "0" : item.group(3);
                    out.write(item.group(1).replace("+", "%2B") + " " + item.group(2) + " " + bytes + "\n");
                } else if (line.startsWith("key=") && which.equals("all")) {
                    continue; // old releases garble very long keys. Such a key counts as not listed
                } else if (!line.equals("OK")) { // since 1.6.43, OK comes first, even before an error
                    return line;
                }
            }
        }
    }

    private void cachedump(Writer out) throws IOException {
        try (NodeConnection connection = memcached.connect()) {
            for (String name : connection.stats("stats items").keySet()) {
                Matcher sizeClass = SIZE_CLASS.matcher(name);
                if (!sizeClass.matches()) {
                    continue;
                }
                String line = connection.ask("stats cachedump " + sizeClass.group(1) + " 0");
                if (!line.startsWith("ITEM ") && !line.equals("END")) {
                    throw refusal(line, "stats cachedump");
                }
                for (; !line.equals("END"); line = connection.line()) {
                    Matcher item = CACHEDUMP.matcher(line);
                    // A key with a line feed takes two lines that do not match. Such a key counts as not listed.
                    if (item.matches()) {
                        String key = URLEncoder.encode(item.group(1), ISO_8859_1);
                        out.write(key + " " + item.group(3) + " " + item.group(2) + "\n");
                    }
                }
            }
        }
    }

    /** Counts each key once, because a list may repeat a key that a client has used meanwhile. Needs 16 bytes per key. */
    private static long differentKeys(Path list) throws IOException {
        try (Stream<String> lines = Files.lines(list, ISO_8859_1)) {
            long[] hashes = lines.map(
                            line -> line.substring(0, line.indexOf(' ')).getBytes(ISO_8859_1))
                    .mapToLong(key -> UUID.nameUUIDFromBytes(key).getLeastSignificantBits())
                    .toArray();
            Arrays.sort(hashes);
            return IntStream.range(0, hashes.length)
                    .filter(i -> i == 0 || hashes[i] != hashes[i - 1])
                    .count();
        }
    }

    private Map<String, String> stats() throws IOException {
        try (NodeConnection connection = memcached.connect()) {
            return connection.stats("stats");
        } catch (IOException e) {
            throw memcached.failure(e);
        }
    }

    /** Returns how many items, at least, have been in memcached since before the listing. */
    private long oldItems(long storedBefore) throws IOException {
        Map<String, String> stats = stats();
        return Memcached.number(stats, "curr_items") - (Memcached.number(stats, "total_items") - storedBefore);
    }

    /** The crawler does not list expired items, but memcached counts them until the crawler has removed them. */
    private void removeExpiredItems() throws IOException, InterruptedException {
        boolean hasBegun = false;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try (NodeConnection connection = memcached.connect()) {
                hasBegun = hasBegun || !connection.ask("lru_crawler crawl all").startsWith("BUSY");
                if (hasBegun && !"1".equals(connection.stats("stats").get("lru_crawler_running"))) {
                    return;
                }
            }
            Thread.sleep(pauseMillis);
        }
    }
}
