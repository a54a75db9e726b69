package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.TransactionId;
import io.ringleader.store.transaction.LastChanges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests keys that share a bucket of {@link LastChanges}. */
class SharedBucketTest {
    private static final TransactionId WRITER = new TransactionId(1, 1, 1);

    /** All these hashes share a bucket, and the last two hashes also share a tag. */
    private static final List<Long> HASHES = List.of(0L, 1L << 24, 2L << 24, (2L << 24) + (1L << 40));

    @Property(tries = 200)
    void theIndexOfAKeyIsNeverTooLowNorInTheFuture(@ForAll long seed) {
        Random random = new Random(seed);
        long first = random.nextLong(1L << random.nextInt(60));
        LastChanges changes = new LastChanges(first);
        Map<Long, Long> exact = new HashMap<>();
        long index = first + 1;
        for (int i = 0; i < 50; i++) {
            index += random.nextInt(1 << random.nextInt(12));
            long changed = HASHES.get(random.nextInt(HASHES.size()));
            changes.enter(index);
            changes.changed(changed, WRITER);
            exact.put(changed, index);
            for (long hash : HASHES) {
                assertThat(changes.of(hash)).isBetween(exact.getOrDefault(hash, first), index);
            }
        }
    }

    @Test
    void theChangesOfOneKeyDoNotConcernTheOtherKeysOfItsBucket() {
        LastChanges changes = new LastChanges(10);
        for (long index = 11; index < 100; index++) {
            changes.enter(index);
            changes.changed(HASHES.get(1), WRITER);
        }
        assertThat(changes.of(HASHES.get(2))).isEqualTo(10);
    }
}
