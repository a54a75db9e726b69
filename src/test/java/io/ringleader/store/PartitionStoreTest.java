package io.ringleader.store;

import static io.ringleader.store.Command.cas;
import static io.ringleader.store.Command.flushAll;
import static io.ringleader.store.Command.gat;
import static io.ringleader.store.Command.get;
import static io.ringleader.store.Command.incr;
import static io.ringleader.store.Command.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.RetainedHeap;
import io.ringleader.store.AppliedEntry.Outcome;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.execute.CommandExecutor;
import io.ringleader.store.execute.ResultWriter;
import io.ringleader.store.execute.StoreCounters;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.item.Item;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the order of entries, sessions, memory and reads. {@link PartitionStorePropertyTest} tests repeated batches. */
class PartitionStoreTest {
    private static final long T0 = StoreDriver.START_MILLIS;

    private final StoreDriver driver = new StoreDriver();
    private final PartitionStore store = new PartitionStore(7);
    private final ByteWriter results = new ByteWriter();

    private Outcome apply(int node, long incarnation, long sequence, Command... commands) {
        byte[] batch = Command.batch(node, incarnation, sequence, List.of(commands));
        results.clear();
        return store.apply(
                        store.appliedIndex() + 1,
                        CommandBatch.stamp(batch, 0, batch.length, T0, 1 << 20, 1 << 20),
                        results)
                .outcome();
    }

    @Test
    void entriesAreAppliedInOrderWithoutGapsOrRepeats() {
        store.apply(1, new byte[0], results);
        assertThatThrownBy(() -> store.apply(3, new byte[0], results))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Partition 7 has applied entries up to 1 and cannot apply entry 3 next.");
        assertThatThrownBy(() -> store.apply(1, new byte[0], results)).isInstanceOf(IllegalArgumentException.class);
        assertThat(store.appliedIndex()).isEqualTo(1);
    }

    @Test
    void aStoreKeepsNoEntryThatItHasApplied() {
        long before = RetainedHeap.of(List.of(store)).bytes();
        apply(1, 1, 1, set("k", "v".repeat(400_000)));
        assertThat(RetainedHeap.of(List.of(store)).bytes() - before).isLessThan(600_000);
    }

    @Test
    void theHeapOfRememberedResultsIsCounted() {
        driver.limits(64 << 20, 2 << 20).given(set("k", "v".repeat(500_000)));
        long before = driver.store.memory().heapBytes();
        driver.run(gat("k", 0));
        assertThat(driver.store.memory().heapBytes() - before).isGreaterThanOrEqualTo(500_000);
    }

    @Test
    void oldItemsCountAsHeapWhileACaptureReadsThem() {
        driver.limits(64 << 20, 2 << 20).given(set("k", "v".repeat(500_000)));
        long before = driver.store.memory().heapBytes();
        SnapshotCapture capture = driver.store.beginCapture();
        driver.given(set("k", "w".repeat(500_000)));
        assertThat(driver.store.memory().heapBytes() - before).isGreaterThanOrEqualTo(500_000);
        capture.release();
        assertThat(driver.store.memory().heapBytes()).isEqualTo(before);
    }

    @Test
    void flushedItemsCountAsHeapWhileACaptureReadsThem() {
        driver.limits(64 << 20, 2 << 20).given(set("k", "v".repeat(500_000)));
        driver.store.beginCapture();
        driver.run(flushAll(0));
        assertThat(driver.store.memory().heapBytes()).isGreaterThanOrEqualTo(500_000);
    }

    @Test
    void theHeapOfAnEmptyPartitionIsCounted() {
        assertThat(store.memory().heapBytes()).isGreaterThanOrEqualTo(48 << 10);
    }

    @Test
    void aBatchThatTheSessionHasPassedIsStale() {
        apply(1, 1, 5, set("k", "new"));
        assertThat(apply(1, 1, 4, set("k", "old"))).isEqualTo(Outcome.STALE);
        assertThat(results.length()).isZero();
        apply(1, 1, 6, get("k"));
        assertThat(Results.decode(results)).containsExactly("VALUE k 0 1 'new'");
    }

    @Test
    void aNewIncarnationReplacesTheSession() {
        apply(1, 1, 5, set("k", "1"));
        assertThat(apply(1, 2, 1, incr("k", 1))).isEqualTo(Outcome.APPLIED);
        assertThat(apply(1, 1, 6, incr("k", 1))).isEqualTo(Outcome.STALE);
        assertThat(apply(1, 1, 5, set("k", "1"))).isEqualTo(Outcome.STALE);
        assertThat(apply(1, 2, 1, incr("k", 1))).isEqualTo(Outcome.REPEATED);
        assertThat(Results.decode(results)).containsExactly("NUMBER 2");
    }

    @Test
    void sessionsOfDifferentNodesAreIndependent() {
        apply(1, 1, 1, set("k", "1"));
        assertThat(apply(2, 1, 1, incr("k", 1))).isEqualTo(Outcome.APPLIED);
        assertThat(apply(65_535, 1, 1, incr("k", 1))).isEqualTo(Outcome.APPLIED);
        assertThat(Results.decode(results)).containsExactly("NUMBER 3");
    }

    @Test
    void expiredItemsAreInvisibleAtOnce() {
        int count = 3 * Expiry.PURGED_PER_ENTRY;
        fillWithExpiring(count);
        driver.advanceMillis(1_000).tick();
        assertThat(driver.store.itemCount()).isEqualTo(count - Expiry.PURGED_PER_ENTRY);
        assertThat(driver.value("key " + (count - 1))).isNull();
        driver.tick();
        driver.tick();
        assertThat(driver.store.itemCount()).isZero();
        assertThat(driver.store.usedBytes()).isZero();
        assertThat(driver.store.counters().get(Counter.ITEMS_EXPIRED)).isEqualTo(count);
    }

    @Test
    void aWriteWithoutRoomRemovesExpiredItemsThatTheEntryLeft() {
        int count = 3 * Expiry.PURGED_PER_ENTRY;
        fillWithExpiring(count);
        driver.limits(driver.store.usedBytes(), 1 << 20).advanceMillis(1_000);
        driver.given(set("big", "x".repeat((int) driver.store.usedBytes() - Item.OVERHEAD_BYTES - 3)));
        assertThat(driver.store.itemCount()).isEqualTo(1);
    }

    @Test
    void unpurgedItemsAreInSnapshotsSoThatReplicasStayEqual() {
        fillWithExpiring(3 * Expiry.PURGED_PER_ENTRY);
        driver.advanceMillis(1_000).tick();
        PartitionStore restored = Results.restore(7, Results.snapshot(driver.store));
        assertThat(restored.itemCount()).isEqualTo(driver.store.itemCount());
        long next = driver.store.appliedIndex() + 1;
        restored.apply(next, CommandBatch.tick(driver.nowMillis()), results);
        driver.tick();
        assertThat(Results.snapshot(restored)).isEqualTo(Results.snapshot(driver.store));
    }

    private void fillWithExpiring(int count) {
        List<Command> sets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sets.add(set("key " + i, 0, 1, "value"));
        }
        assertThat(driver.all(sets.toArray(new Command[0]))).containsOnly("STORED");
    }

    @Test
    void dueAtLooksPastExpiredItemsThatAreNotPurgedYet() {
        fillWithExpiring(3 * Expiry.PURGED_PER_ENTRY);
        driver.given(set("later", 0, 10, "x"));
        driver.advanceMillis(1_000).tick();
        assertThat(driver.store.itemCount()).isGreaterThan(1);
        assertThat(driver.store.expiry().dueAt(T0 + 9_999)).isFalse();
        assertThat(driver.store.expiry().dueAt(T0 + 10_000)).isTrue();
    }

    @Test
    void aReadStopsBeforeTheResultThatPassesItsBudget() {
        driver.given(set("k", "x".repeat(100))).given(set("n", "x".repeat(100)));
        byte[] gets = Command.encode(List.of(get("k"), get("missing"), get("n"), get("k")));
        assertThat(read(gets, 4, 10_000)).isEqualTo(4);
        assertThat(read(gets, 4, 1)).isEqualTo(1);
        assertThat(Results.decode(results)).containsExactly(driver.read("k"));
        int two = (int) ResultWriter.valueBytes(1, 100) + 1;
        assertThat(read(gets, 4, two)).isEqualTo(2);
        assertThat(results.length()).isEqualTo(two);
        assertThat(read(gets, 4, two - 1)).isEqualTo(1);
    }

    @Test
    void aBatchOfReadsRefusesEveryOtherCommand() {
        byte[] gets = Command.encode(List.of(get("k"), get("n")));
        byte[] mixed = Command.encode(List.of(get("k"), gat("n", 1)));
        for (int announced : new int[] {0, 1, 3, -1}) {
            assertThatThrownBy(() -> read(gets, announced, 1000)).isInstanceOf(MalformedBytesException.class);
        }
        assertThatThrownBy(() -> read(mixed, 2, 1000))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessage("A read contains a GAT, which has to go through the log.");
        assertThatThrownBy(() -> read(new byte[0], 0, 1000)).isInstanceOf(MalformedBytesException.class);
        assertThat(results.length()).isZero();
    }

    private int read(byte[] commands, int count, int maxResultBytes) {
        results.clear();
        return driver.store.read(0, commands, count, results, maxResultBytes).answered();
    }

    @Test
    void valuesAnsweredThroughTheLogAreLimitedInSize() {
        int size = (int) (CommandExecutor.MAX_BATCH_VALUE_BYTES / 2);
        driver.limits(1L << 40, size).given(set("k", 0, 5, "x".repeat(size)));
        List<String> answers = driver.all(gat("k", 0), gat("k", 100), get("k"), get("n"));
        assertThat(answers.get(0)).startsWith("VALUE k");
        assertThat(answers.subList(1, 4)).containsExactly("OUT_OF_MEMORY", "OUT_OF_MEMORY", "MISS");
        driver.advanceMillis(1_000_000).tick();
        assertThat(driver.value("k")).as("only the answered gat touched it").isNotNull();
    }

    @Test
    void countersCountWhatHappened() {
        driver.all(set("k", "1"), get("k"), get("n"), gat("k", 0), incr("k", 1), incr("n", 1), cas("k", 99, ""));
        StoreCounters total = new StoreCounters();
        total.add(driver.store.counters());
        total.add(driver.store.counters());
        assertThat(total.get(Counter.ITEMS_STORED)).isEqualTo(4);
    }
}
