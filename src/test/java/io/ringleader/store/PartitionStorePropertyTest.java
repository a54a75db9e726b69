package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.AppliedEntry.Outcome;
import io.ringleader.store.LogOfSteps.LogEntry;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

class PartitionStorePropertyTest {
    private static final int PARTITION = 7;

    @Provide
    Arbitrary<List<Step>> logs() {
        return Step.logs();
    }

    @Tag("long")
    @Tag("check")
    @Property(tries = 1500)
    void theStoreBehavesLikeTheNaiveModel(@ForAll("logs") List<Step> steps) {
        StoreBesideModel both = new StoreBesideModel();
        LogOfSteps.of(steps).forEach(both::apply);
        assertThat(both.appliedIndex()).isEqualTo(steps.size());
    }

    @Tag("long")
    @Tag("check")
    @Property(tries = 400)
    void aReplicaRestoredFromSnapshotsStaysEqual(@ForAll("logs") List<Step> steps, @ForAll long seed) {
        Random random = new Random(seed);
        PartitionStore straight = new PartitionStore(PARTITION);
        PartitionStore restored = new PartitionStore(PARTITION);
        List<SnapshotCapture> held = new ArrayList<>();
        ByteWriter straightResults = new ByteWriter();
        ByteWriter restoredResults = new ByteWriter();
        for (LogEntry entry : LogOfSteps.of(steps)) {
            straightResults.clear();
            restoredResults.clear();
            Outcome outcome = straight.apply(straight.appliedIndex() + 1, entry.payload(), straightResults)
                    .outcome();
            assertThat(restored.apply(restored.appliedIndex() + 1, entry.payload(), restoredResults)
                            .outcome())
                    .isEqualTo(outcome);
            // A snapshot does not contain the time of the last access. So the test compares texts that leave it out.
            assertThat(Results.decode(restoredResults)).isEqualTo(Results.decode(straightResults));
            if (random.nextInt(4) == 0) {
                held.add(straight.beginCapture());
            }
            if (random.nextInt(4) == 0) {
                restored = Results.restore(PARTITION, Results.snapshot(restored));
            }
        }
        assertThat(Results.snapshot(restored)).isEqualTo(Results.snapshot(straight));
        assertThat(restored.digest()).isEqualTo(straight.digest());
        assertThat(restored.usedBytes()).isEqualTo(straight.usedBytes());
        assertThat(held).hasSizeLessThanOrEqualTo(steps.size());
    }

    @Tag("long")
    @Tag("check")
    @Property(tries = 400)
    void aCaptureIsTheStateOfItsIndexWhateverIsAppliedLater(@ForAll("logs") List<Step> steps, @ForAll long seed) {
        Random random = new Random(seed);
        PartitionStore store = new PartitionStore(PARTITION);
        List<SnapshotCapture> captures = new ArrayList<>();
        List<byte[]> atOnce = new ArrayList<>();
        for (LogEntry entry : LogOfSteps.of(steps)) {
            store.apply(store.appliedIndex() + 1, entry.payload(), new ByteWriter());
            if (random.nextInt(3) == 0) {
                SnapshotCapture capture = store.beginCapture();
                assertThat(capture.appliedIndex()).isEqualTo(store.appliedIndex());
                captures.add(capture);
                atOnce.add(Results.snapshot(capture));
            }
            if (!captures.isEmpty()) {
                int one = random.nextInt(captures.size());
                assertThat(Results.snapshot(captures.get(one))).isEqualTo(atOnce.get(one));
            }
        }
        for (int i = 0; i < captures.size(); i++) {
            assertThat(Results.snapshot(captures.get(i))).isEqualTo(atOnce.get(i));
        }
    }

    @Property(tries = 400)
    void aRepeatedBatchChangesNothing(@ForAll("logs") List<Step> steps) {
        PartitionStore once = new PartitionStore(PARTITION);
        PartitionStore twice = new PartitionStore(PARTITION);
        ByteWriter results = new ByteWriter();
        ByteWriter again = new ByteWriter();
        for (LogEntry entry : LogOfSteps.of(steps)) {
            results.clear();
            again.clear();
            Outcome outcome = once.apply(once.appliedIndex() + 1, entry.payload(), results)
                    .outcome();
            // Instead of the repeated batch, the other store gets a tick. It changes the index and the time in the same
            // way, and nothing else.
            once.apply(once.appliedIndex() + 1, CommandBatch.tick(entry.timeMillis()), results);
            twice.apply(twice.appliedIndex() + 1, entry.payload(), again);
            int firstLength = again.length();
            Outcome second = twice.apply(twice.appliedIndex() + 1, entry.payload(), again)
                    .outcome();
            assertThat(again.length()).isEqualTo(2 * firstLength);
            assertThat(Results.decode(again.array(), firstLength, firstLength))
                    .isEqualTo(Results.decode(again.array(), 0, firstLength));
            if (entry.node() != 0) {
                assertThat(second).isEqualTo(outcome == Outcome.STALE ? Outcome.STALE : Outcome.REPEATED);
            }
            assertThat(Results.snapshot(twice)).isEqualTo(Results.snapshot(once));
        }
    }
}
