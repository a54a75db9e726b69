package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.linearizability.Operation.Outcome;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.workload.Clients;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The workloads by name. Every written value is unique, so a read identifies the writer. */
final class Workloads {
    static final String EXPIRY = "expiry";
    static final String LIST_APPEND = "list-append";
    /** Far from any power of ten, so that a counter never gets shorter. Otherwise {@code decr} would add spaces. */
    static final long COUNTER_START = 5_000_000;

    /** Keys of {@link Expiry} that are only set once and read. */
    static final String SET_ONCE = "once";

    private static final int COUNTER_DELTA_MAX = 7;
    private static final int EXPTIME_MAX_SECONDS = 3;
    private static final int MULTI_KEYS_MAX = 6;
    /** One of this many requests is a flush. */
    private static final int FLUSH_EVERY = 800;

    private Workloads() {}

    static Map<String, Supplier<Workload>> all() {
        Map<String, Supplier<Workload>> all = new LinkedHashMap<>();
        all.put("register", Register::new);
        all.put("counter", Counter::new);
        all.put("set", Elements::new);
        all.put(LIST_APPEND, ListAppend::new);
        all.put("multi-read", MultiRead::new);
        all.put(EXPIRY, Expiry::new);
        all.put("flush", Flush::new);
        all.put("locks", Locks::new);
        all.put("transactions", Transactions::new);
        all.put("registers", Registers::new);
        all.put("bank", Bank::new);
        all.put("mixed", Mixed::new);
        return all;
    }

    private abstract static class OfPool implements Workload {
        final KeyPool pool;
        private final AtomicLong values = new AtomicLong();

        OfPool(KeyPool pool) {
            this.pool = pool;
        }

        long nextValue() {
            return values.incrementAndGet();
        }

        @Override
        public void heard(Invocation request, List<Heard> heard, Memory memory) {
            for (int i = 0; i < heard.size(); i++) {
                String key = request.key(i);
                Heard each = heard.get(i);
                if (key == null) {
                    continue;
                }
                if (each.outcome() == Outcome.UNKNOWN && !request.function().equals(Invocation.READ)) {
                    pool.outcomeUnknown(key);
                }
                if (each.answer() != null && each.answer().cas() != null) {
                    memory.casIds.put(key, each.answer().cas());
                }
                if (each.is(Status.NOT_FOUND)
                        || each.is(Status.NOT_STORED) && request.function().equals("append")) {
                    memory.missing.add(key);
                }
            }
        }

        @Override
        public List<String> keys() {
            return pool.all();
        }
    }

    /** {@code gets}, {@code set}, {@code cas} with the id that was read last, {@code delete}. */
    private static class Register extends OfPool {
        Register() {
            this("register");
        }

        Register(String prefix) {
            super(new KeyPool(prefix, 6, 60));
        }

        @Override
        public Invocation next(Random random, Memory memory) {
            String key = pool.pick(random).key();
            int roll = random.nextInt(20);
            Long casId = memory.casIds.get(key);
            if (roll < 7 && casId != null) {
                return Invocation.cas(key, "v" + nextValue(), casId);
            } else if (roll < 11) {
                return Invocation.set(key, "v" + nextValue(), 0);
            }
            return roll == 11 ? Invocation.delete(key) : Invocation.read(key);
        }
    }

    /** The locks of the simulator, and an {@link AwaitedLock}. The history has only the registers beside them. */
    private static final class Locks extends Register {
        Locks() {
            super("beside-locks");
        }

        @Override
        public List<Clients> sideClients(RealTarget cluster, Random random, Coverage coverage) {
            List<Clients> clients = new ArrayList<>(Clients.locks(cluster, random, coverage));
            clients.add(new AwaitedLock(cluster, random, coverage));
            return clients;
        }
    }

    /** The bank of the simulator. The history has only the registers beside it. */
    private static final class Bank extends Register {
        Bank() {
            super("beside-bank");
        }

        @Override
        public List<Clients> sideClients(RealTarget cluster, Random random, Coverage coverage) {
            return Clients.bank(cluster, random, coverage);
        }
    }

    private static final class Counter extends OfPool {
        Counter() {
            super(new KeyPool("counter", 5, 80));
        }

        @Override
        public Invocation next(Random random, Memory memory) {
            String key = pool.pick(random).key();
            if (memory.missing.remove(key)) {
                return Invocation.add(key, Long.toString(COUNTER_START));
            }
            long delta = 1 + random.nextInt(COUNTER_DELTA_MAX);
            return switch (random.nextInt(10)) {
                case 0, 1, 2, 3 -> Invocation.incr(key, delta);
                case 4, 5, 6 -> Invocation.decr(key, delta);
                default -> Invocation.read(key);
            };
        }
    }

    /** Appends to values, and reads them afterwards. */
    private abstract static class Appending extends OfPool {
        private final int readsOfTen;

        Appending(KeyPool pool, int readsOfTen) {
            super(pool);
            this.readsOfTen = readsOfTen;
        }

        @Override
        public Invocation next(Random random, Memory memory) {
            String key = pool.pick(random).key();
            if (memory.missing.remove(key)) {
                return Invocation.add(key, nextValue() + " ");
            }
            boolean reads = random.nextInt(10) < readsOfTen;
            return reads ? Invocation.read(key) : Invocation.append(key, nextValue() + " ");
        }
    }

    /** Sets that grow for a long time. No element may be lost or doubled. */
    private static final class Elements extends Appending {
        Elements() {
            super(new KeyPool("set", 12, 150), 4);
        }
    }

    /** Short lists that are read as often as they grow, in a form that Elle can check. */
    private static final class ListAppend extends Appending {
        ListAppend() {
            super(new KeyPool("list", 16, 50), 5);
        }
    }

    private static final class MultiRead extends OfPool {
        MultiRead() {
            super(new KeyPool("multi", 12, 60));
        }

        @Override
        public Invocation next(Random random, Memory memory) {
            if (random.nextInt(10) < 6) {
                return Invocation.set(pool.pick(random).key(), "v" + nextValue(), 0);
            }
            Set<String> keys = new LinkedHashSet<>();
            int count = 2 + random.nextInt(MULTI_KEYS_MAX - 1);
            for (int i = 0; i < count; i++) {
                keys.add(pool.pick(random).key());
            }
            return Invocation.read(List.copyOf(keys));
        }
    }

    /** Keys that live for some seconds, so they expire during the run. */
    private static final class Expiry extends OfPool {
        private final KeyPool once = new KeyPool(SET_ONCE, 30, 60);

        Expiry() {
            super(new KeyPool("expiring", 40, 60));
        }

        /**
         * The time to live begins when the leader proposes the item. If the commit takes longer than the time to live,
         * the item has already expired when the client gets its answer.
         */
        @Override
        public long toleranceMillis() {
            return (EXPTIME_MAX_SECONDS + 1) * 1000L;
        }

        @Override
        public Invocation next(Random random, Memory memory) {
            long exptime = 1 + random.nextInt(EXPTIME_MAX_SECONDS);
            if (random.nextInt(3) == 0) {
                KeyPool.Pick pick = once.pick(random);
                return pick.ordinal() == 0
                        ? Invocation.set(pick.key(), "v" + nextValue(), exptime)
                        : Invocation.read(pick.key());
            }
            String key = pool.pick(random).key();
            return switch (random.nextInt(10)) {
                case 0, 1, 2 -> Invocation.set(key, "v" + nextValue(), exptime);
                case 3 -> Invocation.touch(key, exptime);
                case 4 -> Invocation.readAndTouch(key, exptime);
                default -> Invocation.read(key);
            };
        }

        @Override
        public List<String> keys() {
            List<String> keys = new ArrayList<>(pool.all());
            keys.addAll(once.all());
            return keys;
        }
    }

    private static final class Flush extends OfPool {
        Flush() {
            super(new KeyPool("flushed", 10, 60));
        }

        @Override
        public Invocation next(Random random, Memory memory) {
            if (random.nextInt(FLUSH_EVERY) == 0) {
                return Invocation.flushAll();
            }
            String key = pool.pick(random).key();
            return switch (random.nextInt(10)) {
                case 0, 1 -> Invocation.set(key, "v" + nextValue(), 0);
                case 2, 3 -> Invocation.add(key, "v" + nextValue());
                case 4 -> Invocation.append(key, "+" + nextValue());
                default -> Invocation.read(key);
            };
        }
    }

    /**
     * Transactions that append the same element to two or three lists in several partitions, mixed with plain commands,
     * for {@link TransactionCheck}.
     */
    private static final class Transactions extends OfPool {
        private static final int KEYS_MAX = 3;

        Transactions() {
            super(new KeyPool(TransactionCheck.PREFIX, 15, 80));
        }

        @Override
        public Invocation next(Random random, Memory memory) {
            if (memory.values.size() > 1) {
                String element = nextValue() + " ";
                List<Invocation> writes = memory.values.entrySet().stream()
                        .map(read -> Invocation.cas(
                                read.getKey(), read.getValue() + element, memory.casIds.get(read.getKey())))
                        .toList();
                memory.values.clear();
                return Invocation.transaction(writes, Map.of());
            }
            Set<String> keys = new LinkedHashSet<>();
            int count = 2 + random.nextInt(KEYS_MAX - 1);
            for (int i = 0; i < count; i++) {
                keys.add(pool.pick(random).key());
            }
            for (String key : keys) {
                if (memory.missing.remove(key)) {
                    return Invocation.add(key, nextValue() + " ");
                }
            }
            return random.nextInt(5) == 0
                    ? Invocation.append(keys.iterator().next(), nextValue() + " ")
                    : Invocation.read(List.copyOf(keys));
        }

        @Override
        public void heard(Invocation request, List<Heard> heard, Memory memory) {
            super.heard(request, heard, memory);
            if (request.function().equals(Invocation.READ)) {
                memory.values.clear(); // keep only the newest values, which have probably not changed since
            }
            for (int i = 0; i < heard.size(); i++) {
                if (heard.get(i).is(Status.HIT) && request.key(i).startsWith(TransactionCheck.PREFIX)) {
                    memory.values.put(request.key(i), heard.get(i).answer().value());
                } else if (heard.get(i).is(Status.MISS) && request.key(i).startsWith(TransactionCheck.PREFIX)) {
                    memory.missing.add(request.key(i));
                }
            }
        }
    }

    /** All workloads that do not disturb each other's checks. */
    private static final class Mixed implements Workload {
        private final List<Workload> parts = List.of(
                new Register(), new Counter(), new Elements(), new ListAppend(), new MultiRead(), new Transactions());

        @Override
        public Invocation next(Random random, Memory memory) {
            return parts.get(random.nextInt(parts.size())).next(random, memory);
        }

        @Override
        public void heard(Invocation request, List<Heard> heard, Memory memory) {
            parts.forEach(part -> part.heard(request, heard, memory));
        }

        @Override
        public List<String> keys() {
            return parts.stream().flatMap(part -> part.keys().stream()).toList();
        }
    }
}
