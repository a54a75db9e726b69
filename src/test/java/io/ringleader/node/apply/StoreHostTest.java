package io.ringleader.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.budget.ItemHeap;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.lab.sim.VirtualProcess;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.node.apply.Proposal.ReadWork;
import io.ringleader.node.apply.StoreHost.Committed;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.store.Command;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.execute.StoreCounters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the store loop while replicas are created and deleted. */
class StoreHostTest {
    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final VirtualProcess process = world.process("node1");
    private final Loop storeLoop = process.loop("store", 0);
    private final Loop snapshotLoop = process.loop("snapshot", 0);
    private final List<Integer> seen = new ArrayList<>();
    private final List<Long> answered = new ArrayList<>();
    private final LoopRef<StoreHost.Ticks> raft = new LoopRef<>(process.loop("raft", 0));
    private final StoreHost host = new StoreHost(
            3,
            storeLoop,
            world,
            new Budget.Size("reads", 1_000, 1_000),
            new Budget.Size("watches", 10_000, 0),
            1_000_000_000,
            (node, response) -> answered.add(response.requestId()),
            raft);

    @BeforeEach
    void start() {
        raft.set(new StoreHost.Ticks() {
            @Override
            public void onTickNeeded(int partition, Proposal.ReadWork read, long nowMillis) {}

            @Override
            public void onSizes(Map<Integer, Long> sizes, StoreHeap.HeapUse use) {}
        });
    }

    @Test
    void digestsGoOnIfAReplicaIsDeletedMeanwhile() {
        for (int partition = 0; partition < 3; partition++) {
            host.add(partition);
        }
        host.readAll(
                snapshotLoop,
                true,
                (partition, capture) -> {
                    seen.add(partition);
                    storeLoop.execute(() -> host.remove(partition));
                },
                isWhole -> seen.add(-1));
        world.runMillis(10);
        assertThat(seen).containsExactly(0, 1, 2, -1);
    }

    /** Sets 40 items of 10 KB, each in an entry of its own. */
    private void fill(long firstIndex) {
        for (int i = 0; i < 40; i++) {
            applyLarge(firstIndex + i, Command.set("k" + i, "v".repeat(10_000)));
        }
    }

    private void applyLarge(long index, Command command) {
        byte[] batch = Command.batch(1, 1, index, List.of(command));
        byte[] payload = CommandBatch.stamp(batch, 0, batch.length, world.wallMillis(), 1 << 30, 10_000);
        Entry entry = new Entry(index, 1, EntryType.COMMANDS, payload);
        storeLoop.execute(() -> host.apply(
                0, List.of(new Committed(entry, null)), new PartitionTimes.Stamp(0, host.times.passedMillis())));
        world.runMillis(1);
    }

    private long reportedHeapBytes() {
        long[] bytes = new long[1];
        host.heap.whenUsed(used -> bytes[0] = used);
        host.heap.reportSizes();
        return bytes[0];
    }

    @Test
    void thePartitionsShareHalfOfTheFreeHeapForSparePages() {
        long limit = 64 << 20;
        ItemHeap heap = ItemHeap.unlimited();
        host.heap.limit(limit, heap);
        host.add(0);
        host.add(1);
        host.heap.reportSizes(); // grants the loan
        applyLarge(1, Command.set("k", "v".repeat(10_000)));
        applyLarge(2, Command.delete("k")); // the emptied page borrows 9 KB
        long withSparePage = reportedHeapBytes();
        ItemHeap.Loading loading = heap.beginToLoad();

        loading.onLoaded(limit - withSparePage - 31_000, 0); // 40 KB are free, so each partition gets 10 KB
        assertThat(reportedHeapBytes()).isEqualTo(withSparePage);

        loading.onLoaded(limit - withSparePage - 21_000, 0); // now each partition gets 7.5 KB
        assertThat(withSparePage - reportedHeapBytes()).isBetween(8_500L, 9_500L);
    }

    @Test
    void readersOfCapturesEndWhenOldVersionsTakeTheLastOfTheMemory() {
        host.add(0);
        host.add(1);
        host.heap.limit(1 << 20, ItemHeap.unlimited());
        fill(1);
        for (int reader = 1; reader <= 3; reader++) {
            int number = reader;
            SnapshotCapture[] captured = new SnapshotCapture[1];
            host.captureAfter(-1, true, (partition, capture) -> captured[0] = capture, () -> {
                seen.add(number);
                captured[0].release();
            });
            world.runMillis(1);
            fill(1 + 40 * reader);
        }
        fill(161);
        assertThat(seen).as("the readers that were ended").startsWith(1, 2).doesNotContain(3);
    }

    /** Fills partition 0, and captures it for a reader that hangs. */
    private SnapshotCapture captureFilled() {
        host.add(0);
        fill(1);
        return host.captureForReader(0, true, false, () -> {});
    }

    @Test
    void theItemsOfADeletedReplicaCountWhileACaptureReadsThem() {
        SnapshotCapture capture = captureFilled();
        host.remove(0);
        assertThat(host.facts().memory().keptBytes()).isGreaterThan(400_000);
        capture.release();
        assertThat(host.facts().memory().keptBytes()).isZero();
    }

    @Test
    void theReaderOfAReplacedStoreEndsOnlyWhenNewItemsNeedItsMemory() {
        host.heap.limit(700_000, ItemHeap.unlimited());
        SnapshotCapture capture = captureFilled();
        storeLoop.execute(() -> host.replace(0, new PartitionStore(0), 1));
        world.runMillis(1);
        assertThat(capture.pages.isRevoked()).isFalse();
        fill(1);
        assertThat(capture.pages.isRevoked()).isTrue();
    }

    @Test
    void aReaderEndsWhenASnapshotThatIsBeingLoadedNeedsItsMemory() {
        ItemHeap heap = ItemHeap.unlimited();
        host.heap.limit(2 << 20, heap);
        SnapshotCapture capture = captureFilled();
        host.heap.allowNoOrderIf(() -> true);
        host.start();
        fill(41);
        assertThat(capture.pages.isRevoked()).isFalse();
        heap.beginToLoad().onLoaded(3 << 19, 1 << 20);
        world.runMillis(1);
        assertThat(capture.pages.isRevoked()).isTrue();
    }

    @Test
    void oldVersionsLeaveNoRoomToLoadASnapshotBesideTheItems() {
        ItemHeap heap = new ItemHeap(2 << 20, () -> 0);
        host.heap.limit(2 << 20, heap);
        captureFilled();
        assertThat(heap.hasRoomFor(450_000)).isTrue();
        fill(41);
        host.heap.reportSizes();
        assertThat(heap.hasRoomFor(450_000)).isFalse();
    }

    @Test
    void aReaderOfAllPartitionsFailsAfterThreeRevokedCaptures() {
        host.add(0);
        List<Boolean> results = new ArrayList<>();
        StoreHost.CaptureTaker reader = (partition, capture) -> {
            seen.add(partition);
            if (seen.size() < 10) {
                capture.pages.revoke();
            }
            capture.digest();
        };
        host.readAll(snapshotLoop, true, reader, results::add);
        world.runMillis(10);
        assertThat(seen).hasSize(3);
        assertThat(results).containsExactly(false);
    }

    private void storeAnItem(int partition) {
        applyFirst(partition, Command.batch(1, 1, 1, List.of(Command.set("k", "v"))));
    }

    private void applyFirst(int partition, byte[] batch) {
        Entry entry = new Entry(1, 1, EntryType.COMMANDS, Command.stamped(batch, host.times.millis(partition)));
        host.apply(
                partition, List.of(new Committed(entry, null)), new PartitionTimes.Stamp(0, host.times.passedMillis()));
    }

    @Test
    void countersNeverFallWhenReplicasAreDeletedOrReplaced() {
        for (int partition = 0; partition < 3; partition++) {
            host.add(partition);
            storeAnItem(partition);
        }
        host.remove(0);
        host.replace(1, new PartitionStore(1), 1);
        assertThat(host.counters().get(Counter.ITEMS_STORED)).isEqualTo(3);
    }

    private void applyTick(long index, long stampMillis) {
        Entry tick = new Entry(index, 1, EntryType.COMMANDS, CommandBatch.tick(stampMillis));
        host.apply(0, List.of(new Committed(tick, null)), new PartitionTimes.Stamp(0, host.times.passedMillis()));
    }

    @Test
    void aFollowerTakesTheTimeOfItsLeaderEvenIfTheStampIsNotNew() {
        long stampMillis = PartitionTimes.BEGIN_MILLIS + 60_000;
        host.add(0);
        applyTick(1, stampMillis);
        world.runMillis(1_500);
        applyTick(2, stampMillis);
        assertThat(host.times.millis(0)).isEqualTo(stampMillis);
    }

    /** Begins a transaction that changes the key and does not end. */
    private void lock(int partition) {
        byte[] key = {'k'};
        ByteWriter parts = new ByteWriter();
        new Part().begin(key, 0, 1).store(0, 0, key, 0, 1).writeTo(parts);
        TransactionId id = new TransactionId(1, 1, 1);
        int[] participants = {partition, 2};
        applyFirst(
                partition,
                Command.batch(
                        CommandBatch.TRANSACTION_CHANNELS + 1,
                        1,
                        1,
                        1,
                        out -> TransactionCommands.prepare(out, id, 0, 2_000, participants, parts)));
    }

    private void read(int partition, long requestId) {
        byte[] get = Command.encode(List.of(Command.get("k")));
        BatchRequest request = new BatchRequest(1, requestId, partition, false, 1, get);
        host.reads.serve(new ReadWork(request, host.times.now(request.partition())));
    }

    /** Applies a command that node 2 has relayed. The request has the index as its id. */
    private void writeOf(int router, long index, Command command) {
        byte[] batch = Command.batch(router, 1, index, List.of(command));
        Proposal proposal = new Proposal(index, 1, 0, new BatchRequest(2, index, 0, true, 1, batch), 0);
        Entry entry = new Entry(index, 1, EntryType.COMMANDS, Command.stamped(batch, world.wallMillis()));
        host.apply(0, List.of(new Committed(entry, proposal)), new PartitionTimes.Stamp(0, host.times.passedMillis()));
        world.runMillis(1);
    }

    @Test
    void onlyTheFirstWriteOfEachRouterLearnsOfALockAtOnce() {
        host.add(0);
        lock(0);
        writeOf(1, 2, Command.delete("k"));
        writeOf(1, 3, Command.delete("k"));
        writeOf(3, 4, Command.delete("k"));
        assertThat(answered).containsExactly(2L, 4L);
    }

    @Test
    void aReadThroughTheLogWaitsForTheLock() {
        host.add(0);
        lock(0);
        writeOf(1, 2, Command.get("k"));
        assertThat(answered).isEmpty();
    }

    @Test
    void aNewReplicaDoesNotAnswerReadsOfItsPredecessor() {
        for (int partition = 0; partition < 2; partition++) {
            host.add(partition);
            lock(partition);
            read(partition, 10 + partition);
        }
        assertThat(answered).as("both reads wait for the lock").isEmpty();
        host.remove(0);
        host.add(0);
        world.runMillis(100);
        assertThat(answered).containsExactly(11L);
    }
}
