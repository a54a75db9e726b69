package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Hit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Clients that cache pages, and store durable items whose keys nearly have the prefix of the pages. A durable item
 * must never be missing. A page may be missing if the memory is too small, but must never be out of date, nor
 * survive a {@code flush_all} of the cache.
 */
public final class Caches extends PausingClients<SimCluster> {
    public static final String PREFIX = "cache:";

    public static final String KEPT = PREFIX + "kept";

    private static final String DONE = "done";
    private static final List<String> NEAR_MISSES = List.of(KEPT, "cache", "cache;", "Cache:", "a-cache:");
    private static final int DURABLE_MAX = 40;
    private static final int ITEM_BYTES = 110;
    /** About so many pages fit into the memory, unless values have to be smaller. */
    private static final int PAGES = 100;

    private final Coverage coverage;
    private final boolean overfills;
    private final long roomBytes;
    private final int valueMaxBytes;
    private final List<String> durable = new ArrayList<>();
    /**
     * By key: the version that was acknowledged last. A key is written again only after an acknowledgement, so no late
     * write can bring an older version back.
     */
    private final Map<String, Integer> versions = new HashMap<>();

    private final List<String> pages = new ArrayList<>();
    private final List<String> writable = new ArrayList<>();
    /** By key: the highest version that was acknowledged before an acknowledged flush began. */
    private final Map<String, Integer> flushedUpTo = new HashMap<>();
    /** A flush may have removed the pages with versions up to this number. */
    private int mayBeFlushedUpTo;
    /** The number of flushes that may still take effect. */
    private int openFlushes;

    private long trafficBytes;
    private int count;

    /** @param overfills whether the pages must be more than the memory holds. Otherwise no page may be missing */
    public Caches(SimCluster cluster, Random random, Coverage coverage, boolean overfills) {
        super(cluster, random, 2 + random.nextInt(4));
        this.coverage = coverage;
        this.overfills = overfills;
        long allBytes =
                cluster.config().limits().memoryBytes() * cluster.nodes().size();
        roomBytes = overfills ? allBytes / cluster.config().replicas() : 16 << 10;
        valueMaxBytes = (int) Math.min(cluster.config().limits().itemMaxBytes(), roomBytes / pick(random, 8, PAGES));
        trafficBytes = roomBytes + Math.min(3 * roomBytes, 4 << 20);
    }

    @Override
    public void prepare() {
        TextClient client = cluster.client(cluster.anyNode(random));
        for (int i = 0; i < DURABLE_MAX / 4; i++) {
            storeDurable(client, () -> {});
        }
        int fillingBytes = (int) Math.min(valueMaxBytes, roomBytes / PAGES);
        for (long end = trafficBytes - roomBytes; trafficBytes > end && !client.isClosed(); ) {
            for (long piece = trafficBytes - (16 << 10); trafficBytes > piece; ) {
                storePage(client, "add", fillingBytes, () -> {});
            }
            cluster.runUntil(() -> client.waiting() == 0, Hit.FOREVER, "the first pages are stored");
        }
        client.close();
    }

    @Override
    void begin(int number) {
        TextClient client = random.nextInt(8) == 0 ? reconnect(number, cluster.anyServer(random)) : connected(number);
        int[] left = {pick(random, 1, 4, 12)};
        Runnable done = () -> {
            if (--left[0] == 0) {
                rest(number);
            }
        };
        for (int i = left[0]; i > 0; i--) {
            int dice = random.nextInt(10);
            if (dice < 5 && trafficBytes > 0) {
                storePage(client, pick(random, "set", "set", "add"), Draws.nearBoundary(random, valueMaxBytes), done);
            } else if (dice == 5 && durable.size() < DURABLE_MAX) {
                storeDurable(client, done);
            } else if (dice == 6 && cluster.options().flushesOnlyCaches && random.nextInt(8) == 0) {
                flush(client, done);
            } else if (random.nextInt(4) == 0 && !pages.isEmpty() && !durable.isEmpty()) {
                update(client, done);
            } else {
                read(client, dice < 8 ? pages : durable, done);
            }
        }
    }

    private void storeDurable(TextClient client, Runnable done) {
        boolean isName = random.nextInt(8) == 0;
        String key = (isName ? PREFIX + "name" : NEAR_MISSES.get(random.nextInt(NEAR_MISSES.size()))) + ++count;
        int version = count;
        client.send(
                isName ? TextClient.transaction("once " + key + " 0\r\n") : TextClient.set(key, 0, version + " "),
                answer -> {
                    if (answer.equals("STORED")) {
                        versions.put(key, version);
                        durable.add(key);
                    }
                    done.run();
                });
    }

    private void flush(TextClient client, Runnable done) {
        boolean isDelayed = random.nextInt(10) == 0;
        Map<String, Integer> before = Map.copyOf(versions);
        openFlushes++;
        client.send(isDelayed ? "flush_all 1" : "flush_all", answer -> {
            if (answer.equals("OK") && !isDelayed) {
                coverage.saw(Sight.CACHE_FLUSHED);
                pages.stream()
                        .filter(before::containsKey)
                        .forEach(key -> flushedUpTo.merge(key, before.get(key), Math::max));
                mayBeFlushedUpTo = Math.max(mayBeFlushedUpTo, count);
                openFlushes--;
            }
            done.run();
        });
    }

    private void storePage(TextClient client, String verb, int bytes, Runnable done) {
        boolean isNew = writable.isEmpty() || verb.equals("add") || random.nextInt(4) > 0;
        int version = ++count;
        String key = isNew ? PREFIX + version : writable.remove(random.nextInt(writable.size()));
        String head = version + " ";
        String value = isNew && random.nextInt(10) == 0
                ? DONE
                : head + LargeValues.of(key, version, Math.max(0, bytes - head.length()));
        trafficBytes -= value.length() + ITEM_BYTES;
        client.send(TextClient.store(verb, key, 0, value), answer -> {
            if (answer.equals("STORED")) {
                if (versions.put(key, version) == null) {
                    pages.add(key);
                }
                writable.add(key);
            } else if (answer.startsWith("SERVER_ERROR out of memory")) {
                versions.put(key, version); // the refusal has removed the old version
            }
            done.run();
        });
    }

    private String recent(List<String> keys) {
        return keys.get(keys.size() - 1 - random.nextInt(Math.min(PAGES, keys.size())));
    }

    /**
     * Stores a page and a durable item again, with their old values. Later reads show that no old page has come back, and
     * that a name is still durable. The transaction may be refused only if the page may be missing.
     */
    private void update(TextClient client, Runnable done) {
        String page = recent(pages);
        int version = versions.get(page);
        String update = pick(random, "touch %s 0", "append %s 0 0 0\r\n", "prepend %s 0 0 0\r\n");
        String commands = update.formatted(page) + "\r\ntouch " + recent(durable) + " 0\r\n";
        client.send(TextClient.transaction(commands), answer -> {
            if (answer.equals("NOT_STORED")) {
                check(page, version, 0, null);
            } else if (answer.equals("STORED")) {
                coverage.saw(Sight.PAGE_UPDATED);
            }
            done.run();
        });
    }

    private void read(TextClient client, List<String> keys, Runnable done) {
        String key = keys.isEmpty() ? PREFIX : recent(keys);
        Integer version = versions.get(key);
        int flushed = flushedUpTo.getOrDefault(key, 0);
        client.send("get " + key, answer -> {
            if (version != null && answer.endsWith("END")) {
                check(key, version, flushed, answer.equals("END") ? null : TextClient.valueOf(answer));
            }
            done.run();
        });
    }

    /** @param flushed the versions up to this number were flushed before the read began */
    private void check(String key, int version, int flushed, String value) {
        boolean isPage = key.matches(PREFIX + "\\d+");
        if (value == null && isPage && overfills) {
            coverage.saw(Sight.EVICTED);
        } else if (value == null && !(isPage && (openFlushes > 0 || version <= mayBeFlushedUpTo))) {
            throw cluster.failure("An item is missing that must not be evicted: " + key);
        } else if (value != null) {
            if (!value.equals(DONE)) {
                LargeValues.checkValue(cluster, key, value);
            }
            // Only the first version of a key can have the value "done", and the key ends with this version.
            int found = Integer.parseInt(
                    value.equals(DONE) ? key.replaceAll("\\D", "") : value.substring(0, value.indexOf(' ')));
            if (found < version || found <= flushed) {
                throw cluster.failure("A page is out of date: " + key + " has version " + found + ", but " + version
                        + " was stored, and " + flushed + " was flushed");
            }
        }
    }

    @Override
    public void verify(int node) {
        TextClient client = cluster.reader(node);
        durable.forEach(key -> check(key, versions.get(key), 0, client.value(key)));
        Draws.some(random, pages, 10)
                .forEach(key -> check(key, versions.get(key), flushedUpTo.getOrDefault(key, 0), client.value(key)));
        client.close();
    }
}
