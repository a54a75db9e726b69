package io.ringleader.lab.faults.power;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A random write of a client to its own keys: a set, an append, an increment, a deletion or a transaction.
 *
 * @param items all items of the client after the command
 */
record Command(String request, String answer, Map<String, String> items) {
    private static final int KEYS = 30;
    private static final List<Integer> VALUE_BYTES = List.of(10, 500, 5_000, 30_000);

    /** Returns the keys of a client. The first key is its counter. */
    static String[] keys(int client) {
        return IntStream.range(0, KEYS).mapToObj(key -> client + ":" + key).toArray(String[]::new);
    }

    static Command draw(int client, Map<String, String> before, Random random) {
        String[] keys = keys(client);
        String key = keys[random.nextInt(1, KEYS)];
        Map<String, String> items = new HashMap<>(before);
        int kind = random.nextInt(10);
        if (!items.containsKey(keys[0])) {
            return new Command(set(items, keys[0], "0"), "STORED", items);
        } else if (kind < 2) {
            String count = Long.toString(Long.parseLong(items.get(keys[0])) + 1);
            items.put(keys[0], count);
            return new Command("incr " + keys[0] + " 1\r\n", count, items);
        } else if (kind < 4) {
            StringBuilder sets = new StringBuilder();
            for (int index : random.ints(1, KEYS).distinct().limit(3).toArray()) {
                sets.append(set(items, keys[index], value(200, random)));
            }
            return new Command(storing("append", "ringleader:transaction", sets.toString()), "STORED", items);
        } else if (kind == 4 && items.containsKey(key)) {
            String suffix = value(10, random);
            items.merge(key, suffix, String::concat);
            return new Command(storing("append", key, suffix), "STORED", items);
        } else if (kind == 5 && items.containsKey(key)) {
            items.remove(key);
            return new Command("delete " + key + "\r\n", "DELETED", items);
        }
        int bytes = VALUE_BYTES.get(random.nextInt(VALUE_BYTES.size()));
        return new Command(set(items, key, value(bytes, random)), "STORED", items);
    }

    /** Sets the item, and returns the request that does the same. */
    private static String set(Map<String, String> items, String key, String value) {
        items.put(key, value);
        return storing("set", key, value);
    }

    private static String storing(String verb, String key, String value) {
        return verb + " " + key + " 0 0 " + value.length() + "\r\n" + value + "\r\n";
    }

    private static String value(int length, Random random) {
        byte[] bytes = new byte[length / 2];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
