package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.check.SafetyChecks;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Faults;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Slowness;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Tests that a slow cluster keeps its leaders, and that this patience does not delay the fail-over of a fast cluster. */
@Tag("slow")
class SlowClusterTest {
    private static final long SEED = 1;
    private static final long PAST_MILLIS = 20_000;
    private static final Fault DELAYS = Slowness.delays(1_000);
    private static final Fault STALLS = Slowness.stalls(10, 1_800);

    /** The followers see the reset of their connections, and take turns of 20 ms. */
    private static final long KILLED_MAX_MILLIS = 50;
    /** The longest election timeout, and a split vote. */
    private static final long SILENT_MAX_MILLIS = 1_000 + 300;
    /** The followers hear their leader until it steps down, after the shortest election timeout and a heartbeat. */
    private static final long DEAF_MAX_MILLIS = 550 + SILENT_MAX_MILLIS;

    /** What a cluster has been through. The leader fails as soon as the cluster serves again. */
    enum Past {
        HEALTH,
        DELAYS,
        STALLS,
        OUTAGE
    }

    private SimCluster cluster;
    private Scene scene;
    private Faults faults;

    @BeforeAll
    static void beQuiet() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    @Test
    void nodesElectLastingLeadersEvenIfARoundTripTakesLongerThanAnElectionTimeout() {
        requireService(new SlowCluster(Slowness.delays(300), true));
    }

    @Test
    void nodesConnectAndServeEvenIfEachMessageTakesASecond() {
        requireService(new SlowCluster(DELAYS, true));
    }

    @Test
    void nodesThatAllStallAtRandomKeepTheirLeaders() {
        SlowCluster stalls = new SlowCluster(STALLS, false);
        requireService(stalls);
        // A single seed may have few elections by luck.
        for (long seed = SEED + 1; seed <= SEED + 3; seed++) {
            start(seed);
            stalls.requireFewTerms(cluster, faults);
        }
    }

    @Test
    void seedsMeetBothKindsOfSlownessWithEachModeOfReadsAndWithProxies() {
        List<String> met = LongStream.rangeClosed(1, 2_000)
                .mapToObj(Plan::new)
                .filter(plan -> plan.mode == Mode.SLOW_CLUSTER)
                .map(plan -> plan.slow.slowness().is(Fault.Trait.LATE) + " " + plan.cluster.reads.mode() + " "
                        + (plan.proxies.count() > 0))
                .distinct()
                .toList();
        assertThat(met).hasSize(2 * ReadPolicy.Mode.values().length * 2);
    }

    @ParameterizedTest
    @EnumSource
    void aKilledLeaderIsReplacedAtOnce(Past past) {
        assertThat(failoverMillis(SEED, past, SimCluster::kill)).isLessThanOrEqualTo(KILLED_MAX_MILLIS);
    }

    @ParameterizedTest
    @EnumSource
    void aPausedLeaderIsReplacedAfterOneElectionTimeout(Past past) {
        assertThat(failoverMillis(SEED, past, SlowClusterTest::pause)).isLessThanOrEqualTo(SILENT_MAX_MILLIS);
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderThatIsCutOffIsReplacedAfterOneElectionTimeout(Past past) {
        assertThat(failoverMillis(SEED, past, SimCluster::isolate)).isLessThanOrEqualTo(SILENT_MAX_MILLIS);
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderThatHearsNothingStepsDownInTime(Past past) {
        assertThat(failoverMillis(SEED, past, SlowClusterTest::deafen)).isLessThanOrEqualTo(DEAF_MAX_MILLIS);
    }

    private void requireService(SlowCluster slow) {
        start(SEED);
        slow.requireFewTerms(cluster, faults);
        SlowCluster.requireService(cluster, new Random(SEED));
    }

    private void start(long seed) {
        ClusterOptions options = new ClusterOptions();
        options.electionTimeoutMillis = Draws.defaults().timeouts().electionTimeoutMinMillis();
        options.commandTimeoutMillis = SlowCluster.COMMAND_TIMEOUT_MILLIS;
        cluster = new SimCluster(seed, options, new SafetyChecks(new Coverage()));
        cluster.start().awaitLeaders().awaitVoters();
        cluster.runMillis(1_000);
        scene = new Scene(cluster);
        faults = Faults.none(new Random(seed));
        faults.begin(scene, new Coverage());
    }

    /** Returns how long it takes after the failure of a leader until another node has stored in all partitions. */
    long failoverMillis(long seed, Past past, BiConsumer<SimCluster, Integer> failure) {
        start(seed);
        switch (past) {
            case HEALTH -> {}
            case DELAYS -> faults.strikeForEver(DELAYS, cluster.nodes());
            case STALLS -> faults.strikeForEver(STALLS, cluster.nodes());
            case OUTAGE -> cluster.nodes().forEach(cluster::isolate);
        }
        cluster.runMillis(past == Past.HEALTH ? 0 : PAST_MILLIS);
        scene.heal(trouble -> true);
        cluster.heal();
        cluster.nodes().forEach(this::storeInAllPartitions);

        int leader = cluster.awaitLeaders().leaderOf(0);
        int follower = cluster.followerOf(0);
        long failedMillis = cluster.nowMillis();
        failure.accept(cluster, leader);
        storeInAllPartitions(follower);
        return cluster.nowMillis() - failedMillis;
    }

    private void storeInAllPartitions(int node) {
        TextClient client = cluster.client(node);
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            assertThat(client.ask(TextClient.set(cluster.keyOf(partition, 0), 0, "v")))
                    .isEqualTo("STORED");
        }
        client.close();
    }

    static void pause(SimCluster cluster, int node) {
        cluster.pause(node, SlowCluster.MILLIS);
    }

    static void deafen(SimCluster cluster, int node) {
        cluster.nodes().forEach(other -> cluster.world().cutLink(SimCluster.host(other), SimCluster.host(node)));
    }
}
