package io.ringleader.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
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
import io.ringleader.store.StoreSnapshot;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Runs the store loop of one node with one partition. Entries, reads, captures and snapshots come in any order in which
 * a raft loop could send them, and items expire. One seed decides everything. Each read waits for an entry. Its answer
 * must show the state after this entry, at the time when the read was sent.
 */
public final class StoreHostSchedule {
    private static final int PARTITION = 3;
    private static final long TERM = 1;
    private static final int STEPS = 400;
    private static final int KEYS = 4;
    private static final int PASSES_MAX_MILLIS = 40;
    private static final int SLEEPS_MILLIS = 700;
    private static final long STORE_DELAY_NANOS = 100_000;
    private static final String MISS = "none";

    /** A committed entry: a key that was set, or no key for a tick. The pending request is null if no client waits. */
    private record Told(
            String key, String value, long expiresMillis, long timeMillis, byte[] payload, Proposal pending) {}

    private final Random random;
    private final VirtualWorld world;
    private final Loop storeLoop;
    private final StoreHost host;
    /** The entry with index 1 is at position 0. */
    private final List<Told> log = new ArrayList<>();
    /** A store with all entries of the log, for snapshots. */
    private final PartitionStore whole = new PartitionStore(PARTITION);

    private int submitted;
    private final ArrayDeque<Integer> captures = new ArrayDeque<>();
    /** For each request, the expected answer. */
    private final Map<Long, String> expected = new HashMap<>();

    private long requests;

    private StoreHostSchedule(long seed) {
        random = new Random(seed);
        world = new VirtualWorld(seed, 0);
        VirtualProcess process = world.process("node");
        storeLoop = process.loop("store", STORE_DELAY_NANOS);
        LoopRef<StoreHost.Ticks> raft = new LoopRef<>(storeLoop);
        raft.set(new StoreHost.Ticks() {
            @Override
            public void onTickNeeded(int partition, ReadWork read, long nowMillis) {
                StoreHostSchedule.this.onTickNeeded(partition, read, nowMillis);
            }

            @Override
            public void onSizes(Map<Integer, Long> sizes, StoreHeap.HeapUse use) {}
        });
        host = new StoreHost(
                PARTITION + 1,
                storeLoop,
                world,
                new Budget.Size("reads", 1 << 30, 1 << 30),
                new Budget.Size("watches", 10_000, 0),
                1_000_000_000,
                this::onBatchResult,
                raft);
        host.add(PARTITION, new PartitionStore(PARTITION), 0);
        host.start();
    }

    /** Fails if an answer is wrong or missing. */
    public static void run(long seed) {
        new StoreHostSchedule(seed).run();
    }

    private void run() {
        for (int i = 0; i < STEPS; i++) {
            step();
        }
        world.runUntil(
                () -> {
                    submit(log.size());
                    return expected.isEmpty() && captures.isEmpty();
                },
                10_000);
        assertThat(expected).as("what was never answered").isEmpty();
        assertThat(captures).as("captures that were never taken").isEmpty();
        world.runMillis(SLEEPS_MILLIS);
        assertThat(host.appliedIndex(PARTITION)).as("applied in the end").isEqualTo(submitted);
    }

    private void step() {
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> set();
            case 4, 5, 6 -> submit(submitted + 1 + random.nextInt(4));
            case 7, 8, 9, 10 -> read();
            case 11 -> capture();
            case 12 -> load();
            case 13 -> world.runMillis(random.nextInt(8) == 0 ? SLEEPS_MILLIS : 0);
            default -> world.runMillis(random.nextInt(PASSES_MAX_MILLIS));
        }
    }

    private void set() {
        String key = anyKey();
        String value = "v" + log.size();
        int seconds = random.nextInt(3);
        long now = partitionMillis();
        byte[] batch = Command.batch(1, 1, log.size() + 1, List.of(Command.set(key, 0, seconds, value)));
        byte[] payload = Command.stamped(batch, now);
        Proposal pending = null;
        if (random.nextBoolean()) {
            BatchRequest request = new BatchRequest(1, ++requests, PARTITION, true, 1, batch);
            pending = new Proposal(log.size() + 1, TERM, now, request, 0);
            expected.put(request.id(), Result.name(Result.STORED));
        }
        append(new Told(key, value, seconds == 0 ? 0 : now + seconds * 1_000L, now, payload, pending));
    }

    /** The time of the partition, which does not begin at 0. */
    private long partitionMillis() {
        return PartitionTimes.BEGIN_MILLIS + world.wallMillis();
    }

    /** Old entries and snapshots set the time of the node back. The model has one time, so this sets it right again. */
    private void onStoreLoop(Runnable change) {
        storeLoop.execute(() -> {
            change.run();
            host.times.restored(PARTITION, partitionMillis());
        });
    }

    private void append(Told told) {
        log.add(told);
        whole.apply(log.size(), told.payload(), new ByteWriter());
    }

    private void submit(int upTo) {
        List<Committed> committed = new ArrayList<>();
        while (submitted < Math.min(upTo, log.size())) {
            Told told = log.get(submitted++);
            committed.add(
                    new Committed(new Entry(submitted, TERM, EntryType.COMMANDS, told.payload()), told.pending()));
        }
        if (!committed.isEmpty()) {
            onStoreLoop(() -> host.apply(PARTITION, committed, new PartitionTimes.Stamp(0, host.times.passedMillis())));
        }
    }

    private void read() {
        String key = anyKey();
        ByteWriter commands = new ByteWriter();
        CommandWriter.get(commands, key.getBytes(StandardCharsets.US_ASCII), 0, key.length());
        BatchRequest request = new BatchRequest(1, ++requests, PARTITION, false, 1, commands.toByteArray());
        ReadWork work = new ReadWork(request, new PartitionTimes.Stamp(partitionMillis(), host.times.passedMillis()));
        expected.put(request.id(), valueAt(submitted, key, work.arrival().timeMillis()));
        storeLoop.execute(() -> host.reads.serve(work));
    }

    private String valueAt(int index, String key, long nowMillis) {
        long time = nowMillis;
        Told last = null;
        for (Told each : log.subList(0, index)) {
            time = Math.max(time, each.timeMillis());
            last = key.equals(each.key()) ? each : last;
        }
        boolean visible = last != null && (last.expiresMillis() == 0 || last.expiresMillis() > time);
        return visible ? last.value() : MISS;
    }

    private void capture() {
        captures.add(submitted);
        storeLoop.execute(() -> {
            StoreHost.Captured captured = host.capture(PARTITION);
            assertThat(captured.point().index()).as("where a capture was taken").isEqualTo((long) captures.poll());
            assertThat(captured.capture().appliedIndex())
                    .isEqualTo(captured.point().index());
        });
    }

    /** The leader has sent a snapshot of the whole log. Clients that wait for an entry in it ask another node. */
    private void load() {
        if (submitted == log.size()) {
            return;
        }
        while (submitted < log.size()) {
            Proposal pending = log.get(submitted++).pending();
            if (pending != null && !pending.writes.isEmpty()) {
                expected.remove(pending.writes.get(0).id());
            } else if (pending != null) {
                pending.reads.forEach(read -> expected.remove(read.request().id()));
            }
        }
        PartitionStore loaded = copyOf(whole.beginCapture());
        onStoreLoop(() -> host.replace(PARTITION, loaded, TERM));
    }

    private static PartitionStore copyOf(SnapshotCapture capture) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            capture.encoder().writePiece(Long.MAX_VALUE, bytes::write);
            return StoreSnapshot.restore(PARTITION, 1, new ByteArrayInputStream(bytes.toByteArray())::read);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String anyKey() {
        return "k" + random.nextInt(KEYS);
    }

    private void onBatchResult(int node, BatchResult response) {
        assertThat(response.status()).isEqualTo(BatchResult.Status.OK);
        ResultReader results = new ResultReader().reset(response.results(), 0, response.results().length);
        assertThat(results.next()).isTrue();
        String answer = switch (results.code()) {
            case Result.VALUE ->
                new String(response.results(), results.valueOffset(), results.valueLength(), StandardCharsets.US_ASCII);
            case Result.MISS -> MISS;
            default -> Result.name(results.code());
        };
        assertThat(answer)
                .as("the answer to request %d at %d ms", response.requestId(), world.wallMillis())
                .isEqualTo(expected.remove(response.requestId()));
    }

    /** The tick is committed after all other entries. */
    private void onTickNeeded(int partition, ReadWork read, long nowMillis) {
        Proposal pending = new Proposal(log.size() + 1, TERM, nowMillis, null, 0);
        append(new Told(null, null, 0, nowMillis, CommandBatch.tick(nowMillis), pending));
        if (read != null) {
            pending.reads.add(read);
            String key = new String(read.request().bytes(), 2, 2, StandardCharsets.US_ASCII);
            expected.put(read.request().id(), valueAt(log.size(), key, nowMillis));
        }
    }
}
