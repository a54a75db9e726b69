package io.ringleader.store.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.TransactionId;
import io.ringleader.store.transaction.TransactionRecord.State;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Compares {@link TransactionRecords} with a sorted map, which looks at every record. */
class TransactionRecordsPropertyTest {
    enum Change {
        ADD_PREPARED,
        ADD_COMMITTED,
        ADD_REFUSED,
        REMOVE,
        FORGET_LOWER
    }

    private final TransactionRecords records = new TransactionRecords();
    private final TreeMap<TransactionId, TransactionRecord> expected = new TreeMap<>();

    @Property(tries = 300)
    void records_are_those_of_a_sorted_map(
            @ForAll @Size(max = 200) List<Change> changes, @ForAll @IntRange(max = 1_000_000) int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (Change change : changes) {
            TransactionId id = new TransactionId(1 + random.nextInt(2), 1 + random.nextInt(2), 1 + random.nextInt(40));
            apply(change, id);
            assertThat(records.get(id)).isSameAs(expected.get(id));
            assertThat(records.all()).containsExactlyElementsOf(expected.values());
            assertThat(records.isEmpty()).isEqualTo(expected.isEmpty());
        }
    }

    private void apply(Change change, TransactionId id) {
        switch (change) {
            case ADD_PREPARED -> add(new TransactionRecord(id, State.PREPARED, 0));
            case ADD_COMMITTED -> add(new TransactionRecord(id, State.COMMITTED, 0));
            case ADD_REFUSED -> add(new TransactionRecord(id, State.REFUSED, 0));
            case REMOVE -> {
                if (expected.remove(id) != null) {
                    records.remove(id);
                }
            }
            case FORGET_LOWER -> {
                records.forgetFinished(id, id.number());
                expected.headMap(id).values().removeIf(each -> isForgotten(each, id));
            }
        }
    }

    private void add(TransactionRecord record) {
        records.put(record);
        expected.put(record.id, record);
    }

    private static boolean isForgotten(TransactionRecord record, TransactionId id) {
        boolean isSameProcess = record.id.incarnation() == id.incarnation();
        return record.id.node() == id.node()
                && (record.state == State.REFUSED || (record.state == State.COMMITTED && isSameProcess));
    }
}
