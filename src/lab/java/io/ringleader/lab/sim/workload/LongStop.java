package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.backup.StoppedNode;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.MachineClock;
import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.TimeFaults;
import io.ringleader.loop.Clock;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Raft;
import io.ringleader.storage.ClockFile;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Stops all nodes of a healthy cluster for longer than a one-time code lives, and reboots some machines with wrong clocks.
 * The code must be gone afterwards, unless the machine of a replica has rebooted. With one replica, the code must even be gone
 * after a reboot, unless the wall clock is behind. A lock that lives longer may lose only the true time, and what
 * {@linkplain SimCluster#gainedNanos the clocks have gained}.
 */
public final class LongStop {
    private static final int CODE_SECONDS = 10;
    private static final int LOCK_SECONDS = 7_200;

    /** A node notes its times once a second. */
    private static final long NOTED_MILLIS = 2_000;

    private static final int BUSY_WRITES = 10;

    /** The stop is over this long, but a node may count a little less. */
    private static final long COUNTED_MILLIS = 20_000;

    private enum End {
        IN_GOOD_ORDER,
        KILL_WHEN_IDLE,
        KILL_WHEN_BUSY
    }

    private final Scene scene;
    private final SimCluster cluster;
    private final Random random;
    private final Coverage coverage;
    private final int partition;

    public LongStop(Scene scene, Random random, Coverage coverage) {
        this.scene = scene;
        cluster = scene.cluster();
        this.random = random;
        this.coverage = coverage;
        partition = random.nextInt(cluster.config().partitions());
    }

    /** @param start starts a node */
    public void run(IntConsumer start) {
        if (cluster.ring().replicas() == 1 && random.nextBoolean()) {
            correctClockWithoutNotes(holders().getFirst());
        }
        String code = cluster.keyOf(partition, 7_001);
        String lock = cluster.keyOf(partition, 7_002);
        long beganMillis = cluster.fastestMillis();
        ask(TextClient.set(lock, LOCK_SECONDS, "x"));
        cluster.awaitEqualReplicas();
        List<Long> terms = terms();
        int first = holders().getFirst();
        MachineClock.Watch watch = cluster.clock(first).watch();
        storeAndStopAll(code);
        long stoppedWallMillis = watch.end().highestMillis();
        // A follower needs a moment to note the clock of a new leader.
        boolean isNoted = terms().equals(terms) && Set.copyOf(terms).size() == 1;
        cluster.runMillis(pick(random, 25_000, 70_000));
        if (isNoted) {
            holders().forEach(this::requireStopInBackup);
        }
        List<Integer> rebooted = Draws.some(
                random,
                cluster.nodes(),
                pick(random, 0, 0, 1, 2, cluster.nodes().size()));
        rebooted.forEach(cluster::crash);
        boolean hasRebooted = !Collections.disjoint(rebooted, holders());
        boolean hasOneReplica = cluster.ring().replicas() == 1 && holders().size() == 1;
        long wallStopMillis = startAll(start, rebooted).get(first) - stoppedWallMillis;

        boolean isValid = ask("get " + code).startsWith("VALUE");
        requireNewLock(cluster.keyOf(partition, 7_003));
        if (isNoted && (!hasRebooted || (hasOneReplica && wallStopMillis >= COUNTED_MILLIS))) {
            if (isValid) {
                throw cluster.failure("The time of a stop does not count: " + code + " is still there");
            }
            coverage.saw(hasRebooted ? Sight.REBOOT_COUNTED : Sight.STOP_COUNTED);
        }
        requireNoEarlyEnd(lock, beganMillis);
        ask("delete " + code);
        cluster.awaitEqualReplicas();
    }

    /** Corrects a wall clock while the node cannot write its notes. The checks of expiry excuse each error of a noted wall time. */
    private void correctClockWithoutNotes(int node) {
        MachineClock clock = cluster.clock(node);
        long offsetMillis = clock.offsetMillis();
        long errorMillis = pick(random, 60_000, 3_600_000);
        cluster.skew(node, offsetMillis - errorMillis);
        cluster.runMillis(NOTED_MILLIS);
        cluster.disk(node).faults().failWrites(write -> write.path().startsWith(ClockFile.NAME));
        cluster.skew(node, offsetMillis);
        cluster.runMillis(NOTED_MILLIS);
        cluster.finishDiskWork(node);
        ClockFile.read(cluster.disk(node)).map(ClockFile::taken).ifPresent(noted -> {
            long ageMillis = (clock.monotonicNanos() - noted.monotonicNanos()) / Clock.NANOS_PER_MILLI;
            if (clock.wallMillis() - noted.wallMillis() - ageMillis > errorMillis / 2) {
                throw cluster.failure("The note of node " + node + " outlasts the correction of its wall clock");
            }
        });
        cluster.disk(node).faults().failWrites(_ -> false);
        cluster.runMillis(NOTED_MILLIS);
    }

    /** The replicas may disagree about the time now, and any replica may answer the read of a transaction. */
    private void requireNewLock(String key) {
        TextClient client = cluster.reader(cluster.anyNode(random));
        long beganMillis = cluster.fastestMillis();
        Stream.of("begin", TextClient.store("add", key, LOCK_SECONDS, "x"), "commit")
                .forEach(client::ask);
        client.close();
        requireNoEarlyEnd(key, beganMillis);
    }

    /** The lock may be missing, because the memory may be full, or a flush may be planned. */
    private void requireNoEarlyEnd(String lock, long beganMillis) {
        String left = ask("mg " + lock + " t");
        long leastSeconds = LOCK_SECONDS - (cluster.fastestMillis() - beganMillis) / 1_000 - 1;
        if (left.startsWith("HD t") && Long.parseLong(left.substring("HD t".length())) < leastSeconds) {
            throw cluster.failure("A lock ends early after a stop: " + left + ", but " + leastSeconds + " s are left");
        }
        ask("delete " + lock);
    }

    private void storeAndStopAll(String code) {
        End end = pick(random, End.values());
        for (int write = 0; end == End.KILL_WHEN_BUSY && write < BUSY_WRITES; write++) {
            ask(TextClient.set(code, CODE_SECONDS, "x"));
            cluster.runMillis(NOTED_MILLIS / BUSY_WRITES);
        }
        ask(TextClient.set(code, CODE_SECONDS, "x"));
        cluster.runMillis(end == End.KILL_WHEN_IDLE ? NOTED_MILLIS : 0);
        scene.disturb("stop of all nodes");
        cluster.nodes().stream()
                .filter(cluster::isUp)
                .forEach(end == End.IN_GOOD_ORDER ? cluster::stop : cluster::kill);
        cluster.runMillis(cluster.config().timeouts().stopMillis());
        cluster.nodes().forEach(cluster::endStop);
    }

    /** Returns the nodes with a replica of the partition. */
    private List<Integer> holders() {
        return cluster.nodes().stream()
                .filter(node -> cluster.rafts(node).containsKey(partition))
                .toList();
    }

    /** Returns for each replica the term of its last time stamp, or of its snapshot. */
    private List<Long> terms() {
        return holders().stream()
                .map(node -> lastStampTerm(cluster.rafts(node).get(partition)))
                .toList();
    }

    private static long lastStampTerm(Raft raft) {
        for (long index = raft.lastIndex(); index > raft.logBase().index(); index--) {
            if (raft.entry(index).type() == EntryType.COMMANDS) {
                return raft.entry(index).term();
            }
        }
        return raft.logBase().term();
    }

    private void requireStopInBackup(int node) {
        try (StoppedNode stopped = MachineSnapshot.read(cluster, node)) {
            PartitionStore store = stopped.load(partition, Long.MAX_VALUE);
            if (stopped.notedMillis(store, cluster.clock(node)) - store.stateTimeMillis() < COUNTED_MILLIS) {
                throw cluster.failure("The time of a stop does not count for a backup of node " + node);
            }
        } catch (IOException damaged) {
            cluster.note("the disk of node " + node + " cannot be read: " + damaged.getMessage());
        }
    }

    /** Returns what the wall clock of each node has shown at its start. Operators correct a wrong clock at once. */
    private Map<Integer, Long> startAll(IntConsumer start, List<Integer> rebooted) {
        Map<Integer, Long> wallMillis = new HashMap<>();
        for (int node : Draws.some(random, cluster.nodes(), cluster.nodes().size())) {
            long offsetMillis = cluster.clock(node).offsetMillis();
            boolean isWrong = rebooted.contains(node) && random.nextBoolean();
            cluster.skew(node, isWrong ? TimeFaults.anyOffsetMillis(random) : offsetMillis);
            wallMillis.put(node, cluster.clock(node).wallMillis());
            start.accept(node);
            cluster.skew(node, offsetMillis);
        }
        cluster.awaitLeaders().awaitVoters();
        cluster.runMillis(cluster.options().lookUpsMillis());
        scene.disturb("start of all nodes");
        cluster.proxies().awaitLinks();
        return wallMillis;
    }

    private String ask(String command) {
        TextClient client = cluster.reader(cluster.anyNode(random));
        String answer = client.ask(command);
        client.close();
        return answer;
    }
}
