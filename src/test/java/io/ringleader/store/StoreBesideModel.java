package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.AppliedEntry.Outcome;
import io.ringleader.store.LogOfSteps.LogEntry;
import io.ringleader.store.command.ByteWriter;
import java.util.List;
import java.util.Random;
import net.jqwik.api.sessions.JqwikSession;

/**
 * A {@link PartitionStore} and a {@link NaiveStore}. Both get the same entries, and must give the same answers and have
 * the same state.
 */
public final class StoreBesideModel {
    private static final int PARTITION = 7;
    /** The size of the random logs. jqwik uses this size for properties with 1,000 tries. */
    private static final int GENERATOR_SIZE = 1_000;

    private static final int RESTORED_ONE_IN = 8;

    private PartitionStore store = new PartitionStore(PARTITION);
    private final NaiveStore model = new NaiveStore();
    private final ByteWriter results = new ByteWriter();

    /**
     * Applies a random log that follows from the seed. Its sessions repeat, skip and delay batches. Sometimes it
     * continues from a snapshot.
     */
    public static void run(long seed) {
        Random random = new Random(seed);
        JqwikSession.run(() -> {
            List<Step> steps =
                    Step.logs().generator(GENERATOR_SIZE).next(random).value();
            StoreBesideModel both = new StoreBesideModel();
            for (LogEntry entry : LogOfSteps.of(steps)) {
                both.apply(entry);
                if (random.nextInt(RESTORED_ONE_IN) == 0) {
                    both.restore();
                }
            }
        });
    }

    /**
     * Applies the entry to the store and to the model. Fails if a client or a replica could notice a difference between
     * them.
     */
    void apply(LogEntry entry) {
        results.clear();
        Outcome outcome =
                store.apply(store.appliedIndex() + 1, entry.payload(), results).outcome();
        if (entry.payload().length > 0) {
            List<String> expected = model.apply(
                    entry.timeMillis(),
                    entry.partitionMaxBytes(),
                    entry.itemMaxBytes(),
                    entry.node(),
                    entry.incarnation(),
                    entry.sequence(),
                    entry.commands());
            assertThat(outcome == Outcome.STALE)
                    .as("whether the batch is stale")
                    .isEqualTo(expected == null);
            assertThat(Results.decode(results))
                    .as("the results of a batch")
                    .isEqualTo(expected == null ? List.of() : expected);
        }
        requireSameState();
    }

    /** Continues with a store that was restored from a snapshot. */
    private void restore() {
        store = Results.restore(PARTITION, Results.snapshot(store));
        requireSameState();
    }

    private void requireSameState() {
        assertThat(store.stateTimeMillis()).as("the time").isEqualTo(model.time);
        assertThat(store.usedBytes()).as("used bytes").isEqualTo(model.usedBytes());
        assertThat(store.itemCount()).as("items").isEqualTo(model.entries.size());
        byte[] gets = Command.encode(Step.KEYS.stream().map(Command::get).toList());
        ByteWriter found = new ByteWriter();
        int answered =
                store.read(0, gets, Step.KEYS.size(), found, Integer.MAX_VALUE).answered();
        assertThat(answered).isEqualTo(Step.KEYS.size());
        assertThat(Results.decode(found))
                .as("what is read")
                .isEqualTo(Step.KEYS.stream().map(model::read).toList());
        for (long ahead : new long[] {0, 1, 999, 1000, 1001, 5000, 30_000, 3_000_000_000L}) {
            assertThat(store.expiry().dueAt(model.time + ahead))
                    .as("whether something expires within %s ms", ahead)
                    .isEqualTo(model.dueAt(model.time + ahead));
        }
    }

    long appliedIndex() {
        return store.appliedIndex();
    }
}
