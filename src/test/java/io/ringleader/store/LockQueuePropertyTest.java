package io.ringleader.store;

import static io.ringleader.store.Participant.part;
import static io.ringleader.store.Participant.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import io.ringleader.store.transaction.LockBans;
import io.ringleader.store.transaction.Unsettled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Random entries for four keys. The queue votes again only on some waiters after each entry, so it could overlook a waiter. */
class LockQueuePropertyTest {
    private static final int ENTRIES = 80;
    private static final int KEYS = 4;
    private static final byte[] ENDS = {Op.COMMIT, Op.COMMIT, Op.ABORT, Op.WITHDRAW, Op.SETTLE};

    private final List<Long> numbers = new ArrayList<>();
    private Participant here;
    private Random random;

    private void begin(long seed) {
        here = new Participant();
        random = new Random(seed);
        numbers.clear();
        numbers.add(1L);
    }

    private void applyRandomEntry() {
        here.advanceMillis(random.nextInt(200));
        String key = "k" + random.nextInt(KEYS);
        long number = 1 + random.nextInt(Integer.MAX_VALUE - 1);
        switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> here.queue(number, randomParts());
            case 4 -> here.queueAlone(number, randomParts());
            case 5 -> here.prepare(number, randomParts());
            case 6 -> here.plainOf(1 + random.nextInt(2), Command.delete(key));
            case 7 -> here.insist(key);
            default -> here.tell(ENDS[random.nextInt(ENDS.length)], numbers.get(random.nextInt(numbers.size())));
        }
        if (here.store.unsettled().stream().anyMatch(each -> each.id().number() == number) || random.nextInt(3) == 0) {
            numbers.add(number);
        }
    }

    private Part[] randomParts() {
        int first = random.nextInt(KEYS);
        return IntStream.range(first, first + 1 + random.nextInt(2))
                .mapToObj(i -> "k" + i % KEYS)
                .map(key -> random.nextBoolean()
                        ? set(key, "v")
                        : random.nextBoolean() ? part(key).absent() : part(key).present())
                .toArray(Part[]::new);
    }

    @Tag("check")
    @Property(tries = 100)
    void aReplicaThatLoadsASnapshotDecidesAlike(@ForAll long seed) {
        begin(seed);
        for (int i = 0; i < ENTRIES; i++) {
            PartitionStore loaded = Results.restore(7, Results.snapshot(here.store));
            applyRandomEntry();
            loaded.apply(here.store.appliedIndex(), here.lastEntry, new ByteWriter());
            assertThat(Results.snapshot(loaded)).isEqualTo(Results.snapshot(here.store));
        }
    }

    @Tag("check")
    @Property(tries = 200)
    void eachWaiterGetsAVoteWhenAllHoldersEnd(@ForAll long seed) {
        begin(seed);
        IntStream.range(0, ENTRIES).forEach(i -> applyRandomEntry());
        here.advanceMillis(LockBans.AWAITED_MILLIS).plain(Command.delete("other"));
        while (here.store.lockedKeys() > 0) {
            here.store.unsettled().stream()
                    .filter(Unsettled::holdsKeys)
                    .forEach(each -> here.tell(Op.COMMIT, each.id().number()));
        }
        assertThat(here.store.waiters()).isEmpty();
    }
}
