package io.ringleader.lab.faults.failover;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Records what clients did to shared counters and to their own lists, and checks the values afterwards. A counter only
 * rises. So a read that begins after an answer must not return less than that answer. Any thread may use this class.
 */
final class Ledger {
    /** Enough counters that almost each of 64 partitions has one. */
    static final int COUNTERS = 256;

    static final int TOKENS_PER_LIST = 250;

    private final String prefix;
    private final AtomicLongArray acknowledged = new AtomicLongArray(COUNTERS);
    private final AtomicLongArray unknown = new AtomicLongArray(COUNTERS);
    /** For each counter, the highest value in an answer so far. */
    private final AtomicLongArray floors = new AtomicLongArray(COUNTERS);

    private final ConcurrentLinkedQueue<String> wentBack = new ConcurrentLinkedQueue<>();

    /** @param unknown operations whose effect no client knows */
    record Verdict(long unknown, List<String> lost, List<String> doubled, List<String> wentBack) {}

    Ledger(String prefix) {
        this.prefix = prefix;
    }

    String counterKey(int counter) {
        return prefix + "counter" + counter;
    }

    String listKey(int client, int token) {
        return prefix + "list" + client + "-" + token / TOKENS_PER_LIST;
    }

    static String token(int client, int token) {
        return client + ":" + token + ";";
    }

    void begin(SocketClient client) throws IOException {
        for (int counter = 0; counter < COUNTERS; counter++) {
            if (!client.set(counterKey(counter), "0").equals("STORED")) {
                throw new IOException(counterKey(counter) + " was not stored.");
            }
        }
    }

    /** Ask for this before you send a read: its answer must not be lower. */
    long floor(int counter) {
        return floors.get(counter);
    }

    void incremented(int counter, long floorBefore, long value) {
        acknowledged.incrementAndGet(counter);
        seen(counter, floorBefore + 1, value);
    }

    void incrementUnknown(int counter) {
        unknown.incrementAndGet(counter);
    }

    /** Records the value in an answer. It must not be lower than {@code atLeast}. */
    void seen(int counter, long atLeast, long value) {
        if (value < atLeast) {
            wentBack.add(counterKey(counter) + " was " + value + ", and " + atLeast + " before");
        }
        floors.accumulateAndGet(counter, value, Math::max);
    }

    /** Reads all keys and compares them with the records. No operation may be under way. */
    Verdict judge(SocketClient client, List<FaultClient> clients) throws IOException {
        List<String> lost = new ArrayList<>();
        List<String> doubled = new ArrayList<>();
        long unknowns = 0;
        for (int counter = 0; counter < COUNTERS; counter++) {
            long value =
                    Long.parseLong(client.get(counterKey(counter)).orElse("-1").strip());
            if (value < acknowledged.get(counter)) {
                lost.add(counterKey(counter) + " is " + value + " after " + acknowledged.get(counter));
            } else if (value > acknowledged.get(counter) + unknown.get(counter)) {
                doubled.add(counterKey(counter) + " is " + value + " after " + acknowledged.get(counter) + " and "
                        + unknown.get(counter) + " unknown");
            }
            unknowns += unknown.get(counter);
        }
        for (FaultClient each : clients) {
            judgeLists(client, each, lost, doubled);
            unknowns += each.tokens().stream()
                    .filter(outcome -> outcome != Outcome.DONE && outcome.mayHaveEffect)
                    .count();
        }
        return new Verdict(unknowns, lost, doubled, List.copyOf(wentBack));
    }

    /**
     * An element that was never appended, or whose append was refused, counts as doubled, because the list has more
     * elements than it should.
     */
    private void judgeLists(SocketClient client, FaultClient owner, List<String> lost, List<String> doubled)
            throws IOException {
        List<Outcome> tokens = owner.tokens();
        Set<String> allowed = new HashSet<>();
        Set<String> required = new HashSet<>();
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).mayHaveEffect) {
                allowed.add(token(owner.number(), i));
            }
            if (tokens.get(i) == Outcome.DONE) {
                required.add(token(owner.number(), i));
            }
        }
        for (int first = 0; first < tokens.size(); first += TOKENS_PER_LIST) {
            String list = client.get(listKey(owner.number(), first)).orElse("");
            for (String found : list.isEmpty() ? new String[0] : list.split("(?<=;)")) {
                if (!allowed.remove(found)) {
                    doubled.add(found + " in " + listKey(owner.number(), first));
                }
                required.remove(found);
            }
        }
        required.forEach(missing -> lost.add("token " + missing));
    }
}
