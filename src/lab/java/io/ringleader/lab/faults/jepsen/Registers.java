package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.linearizability.Operation.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Registers in several partitions. A client reads two to four registers, and then changes some of them in a
 * transaction. The transaction takes effect only if none of the registers has changed since the client read it. Each
 * value says what its writer has read, for {@link RegisterCheck}.
 */
final class Registers implements Workload {
    static final String PREFIX = "rw";
    /** Stands for the version of a register that has no value. */
    static final int NONE = 0;

    private static final int KEYS_MAX = 4;

    private final KeyPool pool = new KeyPool(PREFIX, 12, 100);
    private final AtomicInteger versions = new AtomicInteger(NONE);

    /**
     * A value. Immutable.
     *
     * @param version the number of the transaction that has written the value. All registers that it has written have
     *     this number
     * @param read by key, the versions that the transaction has found
     */
    record Value(int version, Map<String, Integer> read) {
        static Value parse(String text) {
            String[] words = text.split(" ");
            Map<String, Integer> read = new TreeMap<>();
            Arrays.stream(words)
                    .skip(1)
                    .map(word -> word.split("="))
                    .forEach(pair -> read.put(pair[0], Integer.valueOf(pair[1])));
            return new Value(Integer.parseInt(words[0]), read);
        }

        @Override
        public String toString() {
            StringBuilder text = new StringBuilder(Integer.toString(version));
            read.forEach(
                    (key, found) -> text.append(' ').append(key).append('=').append(found));
            return text.toString();
        }
    }

    @Override
    public Invocation next(Random random, Memory memory) {
        if (memory.values.size() > 1) {
            Invocation transaction = transaction(random, memory);
            memory.values.clear();
            return transaction;
        }
        Set<String> keys = new LinkedHashSet<>();
        int count = 2 + random.nextInt(KEYS_MAX - 1);
        for (int i = 0; i < count; i++) {
            keys.add(pool.pick(random).key());
        }
        return Invocation.read(List.copyOf(keys));
    }

    private Invocation transaction(Random random, Memory memory) {
        Map<String, Integer> read = new TreeMap<>();
        memory.values.forEach((key, value) ->
                read.put(key, value.isEmpty() ? NONE : Value.parse(value).version()));
        String value = new Value(versions.incrementAndGet(), read).toString();
        List<String> keys = new ArrayList<>(read.keySet());
        Collections.shuffle(keys, random);
        int written = 1 + random.nextInt(keys.size());
        List<Invocation> writes = new ArrayList<>();
        Map<String, Long> compared = new LinkedHashMap<>();
        for (String key : keys) {
            Long casId = memory.casIds.get(key);
            if (writes.size() == written) {
                compared.put(key, casId == null ? 0 : casId);
            } else {
                writes.add(casId == null ? Invocation.add(key, value) : Invocation.cas(key, value, casId));
            }
        }
        return Invocation.transaction(writes, compared);
    }

    @Override
    public void heard(Invocation request, List<Heard> heard, Memory memory) {
        if (!request.function().equals(Invocation.READ)) {
            for (int i = 0; i < heard.size(); i++) {
                if (heard.get(i).outcome() == Outcome.UNKNOWN) {
                    pool.outcomeUnknown(request.key(i));
                }
            }
            return;
        }
        memory.read(request, heard);
    }

    @Override
    public List<String> keys() {
        return pool.all();
    }
}
