package io.ringleader.lab.sim.memory;

import static io.ringleader.lab.sim.Settings.pick;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Outcome;
import io.ringleader.lab.sim.RetainedHeap;
import io.ringleader.lab.sim.Settings;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.trace.TraceRecorder;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Fills the memory of a cluster, and then lets clients do what needs even more memory, see {@link Pressure}. The nodes
 * have the limits that a real node with a small heap computes for itself. A node may refuse writes, but
 *
 * <ul>
 *   <li>at no time may it need more heap than it has, not even when it restarts or catches up,
 *   <li>and when clients have deleted half of the items, it must accept writes again.
 * </ul>
 */
public final class FullMemoryRun {
    private static final int CLIENTS = 6;
    private static final long MEASURE_MILLIS = 40;
    private static final long PRESSURE_MILLIS = 3_000;
    private static final long WAIT_MILLIS = 60_000;
    /** Java, the garbage collector and the buffers of connections need the rest of a small heap. */
    private static final int USABLE_PERCENT = 77;

    private static final String REFUSED = "full memory: a write was refused";

    /** What happens to the nodes while the clients press. */
    private enum Event {
        NOTHING,
        /** Snapshots wait meanwhile, so the logs get long. Afterwards all nodes are killed, and apply their logs again. */
        RESTART,
        /** A node is down meanwhile, and catches up afterwards. */
        ABSENCE
    }

    private final ClusterOptions options = new ClusterOptions();
    private final long heapBytes;
    private final int valueBytes;
    private final List<Pressure> pressures;
    private final Event event;

    private final Coverage coverage = new Coverage();
    private final SimCluster cluster;
    private final Items items;
    private final List<TextClient> clients = new ArrayList<>();
    private int underWay;
    private long acknowledged;
    /** The clients stop when they have sent and received this many more bytes, so that the run stays cheap. */
    private long trafficBytes;

    private FullMemoryRun(long seed, TraceRecorder recorder) {
        Random random = Settings.randomOf(seed);
        options.nodes = pick(random, 1, 1, 1, 2, 3);
        options.replicas = pick(random, 1, 3, 3);
        options.partitions = pick(random, 4, 8, 16);
        Settings.drawForNodes(random, options);
        options.writeNanosPerByte = pick(random, 0, 2);
        options.readNanosPerByte = pick(random, 0, 1);
        options.storeDelayNanos = pick(random, 50_000, 60_000_000);
        heapBytes = (options.nodes == 1 ? pick(random, 64L, 128L, 128L) : 64L) << 20;
        options.useDefaults(heapBytes);
        // With larger values, the few buffers that must hold a whole batch can take too much of the smaller heap.
        valueBytes = heapBytes > 64 << 20 ? pick(random, 100_000, 300_000, 1_000_000) : pick(random, 30_000, 100_000);
        pressures = new ArrayList<>(Settings.some(random, List.of(Pressure.values()), pick(random, 1, 2, 3)));
        event = pick(random, Event.values());
        if (pressures.contains(Pressure.UNREAD_BACKUP) || event != Event.NOTHING) {
            pressures.add(Pressure.OVERWRITE);
        }
        cluster = new SimCluster(seed, options, recorder);
        items = new Items(cluster, valueBytes);
    }

    /** Runs the seed to its end or to the first failure. */
    public static Outcome run(long seed, TraceRecorder recorder) {
        FullMemoryRun run = new FullMemoryRun(seed, recorder);
        return Outcome.of(seed, run, run.cluster, run.coverage, run::run, () -> run.acknowledged);
    }

    /** Returns the situations that must occur in a suite of runs. */
    public static List<String> expectedCoverage() {
        return Stream.concat(Stream.of(Pressure.values()).map(Pressure::words), Stream.of(REFUSED))
                .toList();
    }

    private void run() {
        cluster.start().awaitLeaders().awaitVoters();
        fill();
        measureAgain();
        if (event == Event.ABSENCE && cluster.config().replicas() >= 3) {
            cluster.kill(cluster.anyNode(items.random()));
            cluster.awaitLeaders();
        }
        if (event == Event.RESTART) {
            cluster.nodes().forEach(node -> cluster.stallSnapshots(node, PRESSURE_MILLIS));
        }
        press();
        if (event == Event.RESTART) {
            cluster.nodes().forEach(cluster::kill);
            cluster.start();
            // A real store needs longer to apply entries than the disk needs to read them.
            cluster.nodes().forEach(node -> cluster.stallLoop(node, "store", PRESSURE_MILLIS / 2));
        }
        cluster.start().awaitLeaders();
        cluster.runUntil(this::areCaughtUp, WAIT_MILLIS, "all replicas are caught up");
        measure();
        requireRoomAgain();
    }

    private void fill() {
        TextClient client = connect();
        for (int refusals = 0; refusals < options.partitions; ) {
            String key = items.fresh();
            String answer = client.ask(items.set(key, 1));
            if (answer.equals("STORED")) {
                items.stored(key);
                acknowledged++;
            } else if (answer.startsWith("SERVER_ERROR out of memory")) {
                coverage.saw(REFUSED);
                refusals++;
            } else {
                throw cluster.failure("Without any fault, a set is answered " + answer, null);
            }
        }
        cluster.note("the memory is full with " + items.all().size() + " items");
    }

    private TextClient connect() {
        List<Integer> up = cluster.nodes().stream().filter(cluster::isUp).toList();
        TextClient client = cluster.client(up.get(items.random().nextInt(up.size())));
        clients.add(client);
        return client;
    }

    // ---- pressure

    private void press() {
        trafficBytes = heapBytes;
        long endMillis = cluster.nowMillis() + PRESSURE_MILLIS;
        pressures.forEach(pressure -> coverage.saw(pressure.words()));
        pressures.stream().filter(pressure -> pressure.isUnread).forEach(this::leaveUnread);
        for (Pressure pressure : pressures) {
            for (int i = 0; i < CLIENTS && !pressure.isUnread; i++) {
                repeat(connect(), pressure, endMillis);
            }
        }
        cluster.runMillis(5 * MEASURE_MILLIS);
        cluster.runUntil(() -> underWay == 0, WAIT_MILLIS, "all clients are answered");
        measure();
        clients.forEach(TextClient::close);
    }

    private void leaveUnread(Pressure pressure) {
        boolean isBackup = pressure == Pressure.UNREAD_BACKUP;
        TextClient holder = connect();
        if (isBackup) {
            holder.ask("backup hold " + Pressure.HOLDER + " 2000");
        }
        // Only two other clients: a real node also closes connections whose unread answers are too large together.
        for (int i = 0; i < (isBackup ? options.partitions : 2); i++) {
            TextClient client = connect();
            client.ask("version");
            client.setReading(false);
            for (int commands = isBackup ? 1 : 4; commands > 0; commands--) {
                client.sendOnly(pressure.command.apply(items) + "\r\n");
            }
        }
        if (isBackup) {
            cluster.runMillis(200);
            holder.ask("backup hold " + Pressure.HOLDER + " 0");
        }
    }

    private void repeat(TextClient client, Pressure pressure, long endMillis) {
        if (trafficBytes <= 0 || cluster.nowMillis() > endMillis || client.isClosed()) {
            return;
        }
        String command = pressure.command.apply(items);
        // Even a short command may make the nodes copy much.
        trafficBytes -= Math.max(command.length(), pressure == Pressure.TOUCH_PIPELINE ? heapBytes / 16 : valueBytes);
        underWay++;
        client.send(command, answer -> {
            underWay--;
            trafficBytes -= answer.length();
            acknowledged += answer.contains("ERROR") ? 0 : 1;
            repeat(client, pressure, endMillis);
        });
    }

    // ---- checks

    private void measureAgain() {
        measure();
        cluster.world().after(1 + items.random().nextLong(2 * MEASURE_MILLIS), this::measureAgain);
    }

    private void measure() {
        for (int node : cluster.nodes()) {
            if (cluster.isUp(node)) {
                RetainedHeap heap = cluster.heap(node);
                // Real sockets have a limit for the buffers of all clients, which simulated connections lack.
                long excessBytes = Math.max(
                        0, heap.inputBytes() - cluster.config().limits().clientBuffersMaxBytes());
                if (heap.bytes() - excessBytes > heapBytes / 100 * USABLE_PERCENT) {
                    throw cluster.failure(
                            "Node " + node + " has a heap of " + heapBytes + " bytes, and needs " + heap.bytes()
                                    + " for " + heap.largest(),
                            null);
                }
            }
        }
    }

    private boolean areCaughtUp() {
        return cluster.nodes().stream()
                .allMatch(node -> cluster.rafts(node).values().stream().allMatch(Raft::isCaughtUp));
    }

    private void requireRoomAgain() {
        TextClient client = connect();
        List<String> keys = items.all();
        for (int i = 0; i < keys.size(); i += 2) {
            client.sendOnly("delete " + keys.get(i) + " noreply\r\n");
        }
        long deadlineMillis = cluster.nowMillis() + WAIT_MILLIS / 3;
        for (String answer = ""; !answer.equals("STORED"); answer = connect().ask(items.set(items.fresh(), 1))) {
            if (cluster.nowMillis() > deadlineMillis) {
                throw cluster.failure("Half of the items are deleted, but a set is answered " + answer, null);
            }
            cluster.runMillis(answer.isEmpty() ? 0 : 500);
        }
    }

    @Override
    public String toString() {
        return "full memory: " + Settings.describe(options) + ", heaps of " + (heapBytes >> 20) + " MiB, values of "
                + valueBytes + " bytes, " + pressures + ", " + event;
    }
}
