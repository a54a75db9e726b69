package io.ringleader.store.command;

import static io.ringleader.store.Participant.part;
import static io.ringleader.store.Participant.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.Command;
import io.ringleader.store.Participant;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.Results;
import io.ringleader.store.transaction.Unsettled;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReadKeysTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "d");
    private static final byte[] ENDS = {Op.COMMIT, Op.COMMIT, Op.ABORT, Op.WITHDRAW, Op.SETTLE};

    private final Random random = new Random(1);
    private final Participant here = new Participant();
    private long transactions;

    /** The holder of a read lease has the state before an entry. Other replicas may have the state after it. */
    @Test
    void aReadByALeaseReturnsWhatItWouldReturnAfterTheNextEntry() {
        byte[] gets = Command.encode(KEYS.stream().map(Command::get).toList());
        int answered = 0;
        for (int step = 0; step < 1_500; step++) {
            PartitionStore before = Results.restore(7, Results.snapshot(here.store));
            here.advanceMillis(random.nextInt(200));
            applyAnyEntry(step);
            ReadKeys keys = ReadKeys.of(gets);
            keys.search(here.lastEntry, 0, here.lastEntry.length);
            List<String> early = read(before, gets, keys);
            List<String> late = read(here.store, gets, ReadKeys.of(gets));
            for (int i = 0; i < KEYS.size(); i++) {
                assertThat(early.get(i))
                        .as("key %s at step %s", KEYS.get(i), step)
                        .isIn("DEFERRED", late.get(i));
                answered += early.get(i).equals("DEFERRED") ? 0 : 1;
            }
        }
        assertThat(answered).isGreaterThan(1_500);
    }

    private List<String> read(PartitionStore store, byte[] gets, ReadKeys keys) {
        ByteWriter results = new ByteWriter();
        store.read(here.nowMillis(), gets, KEYS.size(), results, Integer.MAX_VALUE, keys, true, store.appliedIndex());
        return Results.decode(results);
    }

    private void applyAnyEntry(int step) {
        String key = KEYS.get(random.nextInt(KEYS.size()));
        Command set = Command.set(key, 0, random.nextInt(3), "v" + step);
        switch (random.nextInt(12)) {
            case 0 -> here.prepare(++transactions, set(key, "v" + step));
            case 1 -> here.prepare(++transactions, part(key).present());
            case 2 -> here.alone(++transactions, set(key, "v" + step));
            case 3 -> here.run(++transactions, random.nextBoolean() ? new int[] {7} : new int[] {7, 8}, set);
            case 4, 5 -> here.plain(set);
            case 6 -> here.plain(random.nextInt(5) > 0 ? Command.delete(key) : Command.flushAll(random.nextInt(2)));
            default -> {
                List<Unsettled> open = here.store.unsettled().stream()
                        .filter(Unsettled::holdsKeys)
                        .toList();
                here.tell(
                        ENDS[random.nextInt(ENDS.length)],
                        open.isEmpty() ? ++transactions : open.get(0).id().number());
            }
        }
    }
}
