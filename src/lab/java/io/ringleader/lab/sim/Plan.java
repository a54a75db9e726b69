package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Settings.pick;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Faults;
import io.ringleader.lab.sim.workload.Mix;
import io.ringleader.ring.Layout;
import java.util.Random;
import java.util.Set;

/** The random choices that are made before a run begins: the cluster, the load, and the kinds of faults. */
final class Plan {
    /** With these faults, a correct node may answer late. */
    private static final Set<String> LATE = Set.of(
            "pause", "machine asleep", "clock drift", "slow network", "stalled disk", "disk that does not answer");

    private static final long ANSWER_SLACK_MILLIS = 300;
    /**
     * With these faults, items may expire too early, because the clocks of a machine may run too fast or jump ahead.
     */
    private static final Set<String> FAST = Set.of("clock drift", "monotonic clock jumps");

    private static final long FAST_MILLIS = 15_000;
    /** With these faults, a wall clock may be wrong. */
    private static final Set<String> WRONG_CLOCKS =
            Set.of("clock jump", "clock drift", "frozen clock", "cold start with wrong clocks");

    /** One run in three begins and ends with wall clocks that are hours apart. */
    private static final int CLOCKS_APART_ONE_IN = 3;

    /** One run in six has the simpler clients of {@link CountsAndVersions}, which record no history. */
    private static final int COUNTS_ONE_IN = 6;

    /**
     * The largest drift of the clocks if the nodes read without leases: one clock may run twice as fast as it should,
     * and another clock half as fast. The first clock is then 300 % faster than the second.
     */
    private static final int ANY_DRIFT_PERCENT = 300;

    private static final int CALM_ONE_IN = 12;
    private static final long CALM_HEAP_BYTES = 2L << 30;
    private static final int LARGE_ONE_IN = 16;
    private static final int FLUSHES_ONE_IN = 3;
    /**
     * How many items of the largest size fit in the memory for one partition. The number is small, so that the memory
     * is soon full.
     */
    private static final int ITEMS_PER_PARTITION = 2;

    private static final int SLOW_LOOK_UPS_ONE_IN = 12;
    /** The time for the look-ups of all nodes with a DNS server that does not answer at once. */
    private static final int ALL_LOOK_UPS_MILLIS = 18_000;
    /** More than enough space for everything in a transaction except its large value. */
    private static final int TRANSACTION_BYTES = 1 << 10;

    final ClusterOptions cluster = new ClusterOptions();
    final CountsAndVersions.Strength strength;
    /**
     * What the clients of {@link MixedWorkload} do; null if the run has the clients of {@link CountsAndVersions}
     * instead.
     */
    final Mix mix;

    /** Whether values may be so large that the memory becomes full. */
    private boolean large;

    /** Whether wall clocks are hours apart at the first start of the cluster, and after the power loss at the end. */
    final boolean clocksApart;

    /** Whether the nodes have the default limits, and nothing goes wrong. */
    final boolean isCalm;

    final Faults faults;
    final long faultMillis;
    final long downMeanMillis;

    private Plan(Random random) {
        Faults drawn = Faults.draw(random);
        isCalm = random.nextInt(CALM_ONE_IN) == 0;
        faults = isCalm ? new Faults() : drawn;
        clocksApart = random.nextInt(CLOCKS_APART_ONE_IN) == 0;
        cluster.nodes = pick(random, 1, 2, 3, 3, 3, 3, 4, 5, 5, 6, 7);
        cluster.nodes += cluster.nodes == 7 ? random.nextInt(3) : 0;
        cluster.partitions = 1 + random.nextInt(random.nextBoolean() ? 3 : 8);
        cluster.replicas = pick(random, 1, 2, 3, 3, 3, 5, 7);
        cluster.commandTimeoutMillis = pick(random, 700, 1_500, 3_000);
        cluster.snapshotLogBytes = pick(random, 2 << 10, 8 << 10, 64 << 10);
        cluster.logMemoryBytes = pick(random, 0, 2 << 10, 16 << 10);
        cluster.snapshotChunkBytes = pick(random, 512, 4 << 10);
        cluster.itemMaxBytes = 8 << 10;
        cluster.batchMaxBytes = pick(random, 9 << 10, 32 << 10);
        cluster.frameMaxBytes = pick(random, 80 << 10, 128 << 10);
        cluster.maxAppendBytes = pick(random, 512, 9 << 10, 64 << 10);
        cluster.maxInflightMessages = pick(random, 1, 4, 64);
        cluster.diskDelayNanos = 1L << (10 + random.nextInt(14));
        cluster.storeDelayNanos = pick(random, 50_000, 50_000, 5_000_000, 60_000_000);
        cluster.loadMaxMillis = pick(random, 0, 0, 300, 5_000);
        strength = new CountsAndVersions.Strength(
                1 + random.nextInt(6),
                1 + random.nextInt(4),
                pick(random, 1, 4, 16),
                pick(random, 10, 100, 400),
                pick(random, 1, 400, 4_000),
                mayAnswerLate() ? Long.MAX_VALUE : cluster.commandTimeoutMillis + ANSWER_SLACK_MILLIS);
        faultMillis = 1_000L * pick(random, 2, 4, 8);
        downMeanMillis = pick(random, 50, 300, 1_500);
        Settings.drawForNodes(random, cluster);
        cluster.entriesMinBytes = pick(random, 0, 64 << 10);
        if (isCalm) {
            cluster.useDefaults(CALM_HEAP_BYTES);
            cluster.diskDelayNanos = Math.min(cluster.diskDelayNanos, 2_000_000);
            cluster.storeDelayNanos = Math.min(cluster.storeDelayNanos, 1_000_000);
            cluster.readNanosPerByte = Math.min(cluster.readNanosPerByte, 2);
            cluster.writeNanosPerByte = Math.min(cluster.writeNanosPerByte, 2);
            cluster.loadMaxMillis = 0;
        }
        mix = !isCalm && random.nextInt(COUNTS_ONE_IN) == 0 ? null : drawMix(random);
        cluster.reads = random.nextBoolean()
                ? new ReadPolicy(true, pick(random, 10, 50, 100))
                : new ReadPolicy(false, ANY_DRIFT_PERCENT);
        cluster.spares = random.nextInt(4);
        if (!isCalm && random.nextInt(SLOW_LOOK_UPS_ONE_IN) == 0) {
            cluster.lookUpMillis = pick(random, 500, ALL_LOOK_UPS_MILLIS) / (cluster.nodes + cluster.spares);
        }
        cluster.layout = cluster.nodes > cluster.replicas ? pick(random, Layout.values()) : Layout.SPREAD;
    }

    private Mix drawMix(Random random) {
        large = !isCalm && random.nextInt(LARGE_ONE_IN) == 0;
        if (large) {
            allowLargeItems(pick(random, 128 << 10, 1 << 20));
        }
        int commandsPerSecond = pick(random, 200, 600, 2_000);
        int itemMaxBytes = (int) cluster.itemMaxBytes;
        return new Mix(
                1 + random.nextInt(12),
                1 + random.nextInt(20),
                pick(random, 1, 4, 16),
                large ? commandsPerSecond / 5 : commandsPerSecond,
                3_000,
                itemMaxBytes,
                pick(random, 1, 400, isCalm ? 8 << 10 : itemMaxBytes),
                !isCalm && random.nextInt(FLUSHES_ONE_IN) == 0 ? 1 + random.nextInt(8) : 0,
                random.nextBoolean(),
                (int) faultMillis,
                large || mayAnswerLate() ? Long.MAX_VALUE : cluster.commandTimeoutMillis + ANSWER_SLACK_MILLIS,
                has(FAST) ? FAST_MILLIS : 0,
                !clocksApart && !has(WRONG_CLOCKS));
    }

    private void allowLargeItems(int itemMaxBytes) {
        cluster.itemMaxBytes = itemMaxBytes;
        cluster.memoryBytes = ITEMS_PER_PARTITION * (long) cluster.partitions * itemMaxBytes;
        cluster.batchMaxBytes = itemMaxBytes + (1 << 10);
        cluster.frameMaxBytes = 2L * itemMaxBytes;
        cluster.connectionOutputMaxBytes = 2L * itemMaxBytes;
        cluster.snapshotChunkBytes = 64 << 10;
        cluster.readNanosPerByte = Math.min(cluster.readNanosPerByte, 2);
        cluster.snapshotLogBytes = Math.max(cluster.snapshotLogBytes, 64 << 10);
    }

    /** Returns how many unanswered commands one client may have. */
    int pipelineMax() {
        return mix == null ? strength.pipelineMax() : mix.pipelineMax();
    }

    /** Returns the size of the values with which clients fill the memory; 0 if clients do not fill the memory. */
    int fillingBytes() {
        return large ? mix.itemMaxBytes() - TRANSACTION_BYTES : 0;
    }

    static Plan draw(long seed) {
        return new Plan(Settings.randomOf(seed));
    }

    private boolean mayAnswerLate() {
        // While nodes load snapshots, perhaps no node can answer.
        return has(LATE) || cluster.loadMaxMillis > 0;
    }

    private boolean has(Set<String> names) {
        return faults.drawn().stream().map(Fault::name).anyMatch(names::contains);
    }

    @Override
    public String toString() {
        return Settings.describe(cluster) + (isCalm ? ", default limits, " : ", ") + cluster.spares
                + " spare machines, " + (mix == null ? strength : mix) + "; "
                + "store loop up to " + cluster.storeDelayNanos / 1_000 + " us late, snapshots loaded within "
                + cluster.loadMaxMillis + " ms, " + faultMillis
                + " ms of faults: " + faults;
    }
}
