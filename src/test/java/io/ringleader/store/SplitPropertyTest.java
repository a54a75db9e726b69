package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.ring.Partitioning;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Op;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** No entry can notice whether the items of a child have moved. */
class SplitPropertyTest {
    private static final CachePrefixes CACHE = new CachePrefixes(List.of("c"));
    private static final int KEYS = 1_500;

    @Tag("check")
    @Property(tries = 60, shrinking = ShrinkingMode.OFF)
    void aChildThatInheritsEqualsAChildThatWasLoaded(@ForAll Random random) throws IOException {
        Partitioning next = new Partitioning(1 + random.nextInt(4), random.nextBoolean());
        Participant parent = closedParent(random, next);
        PartitionStore otherReplica = parent.copy().store;
        for (int ticks = random.nextInt(5); ticks > 0; ticks--) { // only one replica has applied these entries
            apply(parent.store, CommandBatch.tick(parent.nowMillis() + 99_000));
        }
        List<Stub> stubs = IntStream.range(0, next.partitions())
                .mapToObj(child -> Stub.of(parent.store, child, next, 2, parent.store.lastCas()))
                .toList();
        List<PartitionStore> loaded =
                stubs.stream().map(stub -> stub.childOf(otherReplica)).toList();
        Twins[] children = new Twins[stubs.size()];
        for (int i = 0; i < children.length; i++) {
            children[i] = new Twins(stubs.get(i).childOf(parent.store), loaded.get(i), next, random);
        }
        int pace = random.nextInt(3) * 1_000;
        for (int step = 0; step < 200; step++) {
            Twins child = children[random.nextInt(children.length)];
            child.step();
            child.inheriting.store.inheritSome(random.nextInt(pace + 1));
        }
        for (Twins child : children) {
            child.inheriting.store.inheritSome(Long.MAX_VALUE);
            assertThat(child.inheriting.store.digest()).isEqualTo(child.loaded.store.digest());
        }
    }

    /** The parent counts while it serves. It may close with expired items, and in the middle of a flush. */
    private static Participant closedParent(Random random, Partitioning next) {
        Participant parent = new Participant(0).partitionMaxBytes(1 << 30).itemMaxBytes(1 << 20);
        parent.store.cached().use(CACHE, hash -> {});
        for (int i = 0; i < 150; i++) {
            parent.advanceMillis(random.nextInt(6));
            parent.plain(commands(20, random, () -> key(random), 5_000));
            if (i > 75) {
                parent.store.splitFor(next).count(random.nextInt(30));
            }
        }
        parent.advanceMillis(random.nextInt(3) * random.nextInt(2_000));
        if (random.nextInt(3) == 0) {
            parent.flushCache(random.nextInt(2), CACHE);
        }
        parent.close(next.partitions());
        return parent;
    }

    /** Two replicas of one child, which get the same entries. */
    private static final class Twins {
        final Participant inheriting = new Participant();
        final Participant loaded = new Participant();
        private final Partitioning next;
        private final Random random;
        private long transactions;

        Twins(PartitionStore store, PartitionStore other, Partitioning next, Random random) throws IOException {
            this.next = next;
            this.random = random;
            other.inheritSome(Long.MAX_VALUE);
            inheriting.store = store;
            loaded.store = StoreSnapshot.restore(
                    store.partition(), next.partitions(), new ByteArrayInputStream(Results.snapshot(other))::read);
            long limitBytes = store.usedBytes() + random.nextInt(3_000);
            for (Participant each : List.of(inheriting, loaded)) {
                each.advanceMillis(store.stateTimeMillis() - each.nowMillis());
                each.partitionMaxBytes(limitBytes).itemMaxBytes(1 << 20);
                each.store.cached().use(CACHE, hash -> {});
            }
        }

        void step() {
            int millis = random.nextInt(10) == 0 ? random.nextInt(600) : 0;
            same(each -> each.advanceMillis(millis).nowMillis());
            Command[] commands = commands(3, random, this::ownKey, 1_000);
            String key = ownKey();
            long number = ++transactions;
            byte outcome = random.nextBoolean() ? Op.COMMIT : Op.ABORT;
            switch (random.nextInt(40)) {
                case 0 -> same(each -> each.flushCache(number % 2, CACHE));
                case 1, 2 -> same(each -> each.prepare(number, Participant.set(key, "t")) + each.tell(outcome, number));
                case 3, 4 ->
                    same(each ->
                            each.run(number, new int[] {7, 8}, Command.append(key, "r")) + each.tell(outcome, number));
                case 5, 6, 7 -> evict();
                case 8, 9, 10 -> inheriting.read(key);
                case 11, 12, 13 -> same(each -> each.read(key));
                default -> same(each -> each.plain(commands));
            }
            same(each -> List.of(each.store.usedBytes(), each.store.itemCount()));
        }

        private void evict() {
            same(each -> {
                each.store.cached().count(Integer.MAX_VALUE);
                return each.store.cached().durableBytes();
            });
            for (Victims.Eviction eviction : Victims.choose(
                            List.of(inheriting.store), _ -> inheriting.nowMillis(), 1_000, true, 1_000)
                    .values()) {
                same(each -> apply(each.store, eviction.payload(each.nowMillis())));
            }
        }

        private void same(Function<Participant, Object> action) {
            assertThat(action.apply(inheriting)).isEqualTo(action.apply(loaded));
        }

        private String ownKey() {
            return Stream.generate(() -> key(random))
                    .filter(key ->
                            next.partitionOf(key.getBytes(ISO_8859_1), 0, key.length()) == loaded.store.partition())
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static AppliedEntry.Outcome apply(PartitionStore store, byte[] entry) {
        return store.apply(store.appliedIndex() + 1, entry, new ByteWriter()).outcome();
    }

    /** Half of the keys are cached, and a third of them have the same partition key. */
    private static String key(Random random) {
        int number = random.nextInt(KEYS);
        return (number % 2 == 0 ? "c" : "d") + number + (number % 3 == 0 ? "{one}" : "");
    }

    private static Command[] commands(int count, Random random, Supplier<String> keys, int flushOdds) {
        return Stream.generate(() -> random.nextInt(flushOdds) == 0
                        ? Command.flushAll(2L * random.nextInt(2))
                        : command(random, keys.get()))
                .limit(count)
                .toArray(Command[]::new);
    }

    private static Command command(Random random, String key) {
        String value =
                random.nextInt(3) == 0 ? "17" : "v".repeat(random.nextInt(200) == 0 ? 40_000 : random.nextInt(300));
        return switch (random.nextInt(10)) {
            case 0 -> Command.delete(key);
            case 1 -> Command.incr(key, 1);
            case 2 -> Command.touch(key, random.nextInt(4));
            case 3 -> Command.append(key, value);
            case 4 -> Command.add(key, value);
            default -> Command.set(key, 1, random.nextInt(6), value);
        };
    }
}
