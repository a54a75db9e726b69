package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import io.ringleader.store.transaction.LockBans;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Runs random transactions and plain commands on a few keys of one participant, and compares the participant with a
 * simple model of maps of strings. Both must give the same answers and have the same state.
 */
public final class TransactionsBesideModel {
    private static final String[] KEYS = {"a", "b", "c", "d"};
    private static final int STEPS = 120;

    private record Value(String text, long expiresAt) {}

    private record Wish(String key, boolean present, boolean absent, String stores, boolean removes, long exptime) {
        boolean changes() {
            return stores != null || removes;
        }

        Wish flushed() {
            return stores == null ? this : new Wish(key, present, absent, null, true, 0);
        }

        Part part() {
            Part part = stores == null ? Participant.part(key) : storing();
            if (removes) {
                part.remove();
            }
            if (present) {
                part.present();
            }
            return absent ? part.absent() : part;
        }

        private Part storing() {
            byte[] value = stores.getBytes(ISO_8859_1);
            return Participant.part(key).store(0, exptime, value, 0, value.length);
        }
    }

    private final Random random;
    private Participant real = new Participant();
    private final Map<String, Value> items = new TreeMap<>();
    private final Map<Long, List<Wish>> prepared = new LinkedHashMap<>();
    private final Map<Long, Long> preparedAt = new HashMap<>();
    private final Map<Long, String> ended = new HashMap<>();
    /** For each node, the key for which the node waits, and the time until which the key is kept for it. */
    private final Map<Integer, Map.Entry<String, Long>> awaited = new TreeMap<>();

    private long lastNumber;
    /** The time of the last entry. */
    private long timeMillis;

    private long flushAt = Long.MAX_VALUE;

    private TransactionsBesideModel(long seed) {
        random = new Random(seed);
    }

    /** Fails if the store and the model differ anywhere in a log that follows from the seed. */
    public static void run(long seed) {
        TransactionsBesideModel both = new TransactionsBesideModel(seed);
        for (int step = 0; step < STEPS; step++) {
            both.step();
            for (String key : KEYS) {
                assertThat(both.real.read(key))
                        .as("%s after step %s", key, step)
                        .containsExactly(both.read(key));
            }
        }
    }

    private void step() {
        real.advanceMillis(random.nextInt(4) == 0 ? random.nextInt(900) : 0);
        switch (random.nextInt(8)) {
            case 0, 1 -> prepare();
            case 2, 3 -> tell(new byte[] {Op.COMMIT, Op.COMMIT, Op.ABORT, Op.WITHDRAW, Op.SETTLE}[random.nextInt(5)]);
            case 4 -> real = real.restored();
            default -> plain(1 + random.nextInt(2));
        }
    }

    /**
     * Begins an entry: the time advances, and a flush may be due. The flush also removes the values of prepared
     * changes, which are older.
     */
    private void enter() {
        timeMillis = real.nowMillis();
        if (flushAt <= timeMillis) {
            flushAt = Long.MAX_VALUE;
            items.clear();
            prepared.replaceAll(
                    (number, wishes) -> wishes.stream().map(Wish::flushed).toList());
        }
    }

    // ---- transactions

    private void prepare() {
        List<Wish> wishes = new ArrayList<>();
        for (String key : KEYS) {
            if (random.nextInt(3) == 0) {
                int change = random.nextInt(4);
                boolean present = random.nextInt(4) == 0;
                boolean absent = !present && (change == 0 || random.nextInt(4) == 0);
                String stores = change == 1 || change == 2 ? "t" + lastNumber : null;
                wishes.add(new Wish(
                        key, present || (change == 0 && !absent), absent, stores, change == 3, random.nextInt(2)));
            }
        }
        if (wishes.isEmpty()) {
            return;
        }
        long number = ++lastNumber;
        enter();
        boolean alone = random.nextInt(3) == 0;
        Part[] parts = wishes.stream().map(Wish::part).toArray(Part[]::new);
        String expected = vote(wishes);
        assertThat(alone ? real.alone(number, parts) : real.prepare(number, parts))
                .isEqualTo(expected);
        if (expected.equals("YES") && alone) {
            write(wishes);
        } else if (expected.equals("YES")) {
            prepared.put(number, wishes);
            preparedAt.put(number, real.nowMillis());
        }
    }

    private String vote(List<Wish> wishes) {
        boolean busy = false;
        for (int i = 0; i < wishes.size(); i++) {
            Wish wish = wishes.get(i);
            boolean there = visible(wish.key) != null;
            if (isAwaited(wish.key) || (wish.changes() ? isKept(wish.key) : isHidden(wish.key))) {
                busy = true;
            } else if (wish.present && !there || wish.absent && there) {
                return "NO " + i;
            }
        }
        return busy ? "BUSY" : "YES";
    }

    private void tell(byte op) {
        if (lastNumber == 0) {
            return;
        }
        long number = 1 + random.nextInt((int) lastNumber);
        enter();
        String expected = ended.getOrDefault(number, "NOTHING");
        List<Wish> wishes = prepared.get(number);
        if (wishes != null) {
            expected = switch (op) {
                case Op.COMMIT -> "COMMITTED";
                case Op.SETTLE -> "YES";
                case Op.WITHDRAW -> ended.containsKey(-number) ? "PINNED" : "GONE";
                default -> "GONE";
            };
        }
        assertThat(real.tell(op, number)).as("%s of %s", Op.name(op), number).isEqualTo(expected);
        if (expected.equals("YES")) {
            ended.put(-number, "pinned");
        } else if (wishes != null && !expected.equals("PINNED")) {
            prepared.remove(number);
            if (op == Op.COMMIT) {
                write(wishes);
                ended.put(number, "COMMITTED");
            }
        }
    }

    private void write(List<Wish> wishes) {
        for (Wish wish : wishes) {
            if (wish.stores != null) {
                items.put(wish.key, new Value(wish.stores, expiry(wish.exptime)));
            } else if (wish.removes) {
                items.remove(wish.key);
            }
        }
    }

    // ---- plain commands

    private void plain(int node) {
        List<Command> commands = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        awaited.remove(node);
        enter();
        boolean cut = false;
        boolean refused = false;
        for (int i = random.nextInt(4); i >= 0; i--) {
            String key = KEYS[random.nextInt(KEYS.length)];
            int kind = random.nextInt(12);
            boolean flush = kind == 0;
            long exptime = random.nextInt(2);
            String value = "p" + random.nextInt(100);
            commands.add(
                    flush
                            ? Command.flushAll(exptime)
                            : kind < 9 ? Command.set(key, 0, exptime, value) : Command.delete(key));
            if (cut) {
                continue;
            }
            if (flush ? !prepared.isEmpty() : isKept(key)) {
                if (real.nowMillis() < patienceUntil(flush ? null : key)) {
                    cut = true;
                    awaited.put(node, Map.entry(flush ? "" : key, real.nowMillis() + LockBans.AWAITED_MILLIS));
                } else {
                    refused = true;
                    expected.add("LOCKED");
                }
            } else if (refused) {
                cut = true;
            } else if (flush) {
                flushAt = exptime == 0 ? Long.MAX_VALUE : expiry(exptime);
                if (exptime == 0) {
                    items.clear();
                }
                expected.add("OK");
            } else if (kind < 9) {
                items.put(key, new Value(value, expiry(exptime)));
                expected.add("STORED");
            } else {
                expected.add(visible(key) == null ? "NOT_FOUND" : "DELETED");
                items.remove(key);
            }
        }
        assertThat(real.plainOf(node, commands.toArray(new Command[0]))).isEqualTo(expected);
    }

    private String read(String key) {
        Value value = visible(key);
        if (value != null && Math.min(value.expiresAt, flushAt) <= real.nowMillis()) {
            return "WAITS"; // for an entry with the present time
        } else if (isHidden(key)) {
            return real.nowMillis() < patienceUntil(key) ? "WAITS" : "LOCKED";
        }
        return value == null ? "MISS" : value.text;
    }

    // ---- rules

    private long expiry(long exptime) {
        return exptime == 0 ? Long.MAX_VALUE : real.nowMillis() + exptime * 1_000;
    }

    private Value visible(String key) {
        Value value = items.get(key);
        return value == null || value.expiresAt <= timeMillis ? null : value;
    }

    private boolean isKept(String key) {
        return prepared.values().stream().flatMap(List::stream).anyMatch(wish -> wish.key.equals(key));
    }

    private boolean isHidden(String key) {
        boolean there = visible(key) != null;
        return prepared.values().stream()
                .flatMap(List::stream)
                .anyMatch(wish -> wish.key.equals(key) && (wish.changes() || (wish.present && !there)));
    }

    private boolean isAwaited(String key) {
        return awaited.values().stream()
                .anyMatch(each -> each.getValue() > real.nowMillis()
                        && (each.getKey().equals(key) || each.getKey().isEmpty()));
    }

    /** @param key null for all keys */
    private long patienceUntil(String key) {
        return prepared.entrySet().stream()
                .filter(each -> key == null || each.getValue().stream().anyMatch(wish -> wish.key.equals(key)))
                .mapToLong(each -> preparedAt.get(each.getKey()) + Participant.PATIENCE_MILLIS)
                .max()
                .orElseThrow();
    }
}
