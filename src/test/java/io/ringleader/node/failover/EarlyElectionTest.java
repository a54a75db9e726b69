package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the process of a leader ends, clients do not wait for an election timeout. */
class EarlyElectionTest {
    private static final long ELECTION_TIMEOUT_MILLIS = 500;
    private static final long SHORT_MILLIS = 100;

    private OneThreadCluster cluster;
    private int leader;
    /** In the order in which they campaign. */
    private List<Integer> followers;
    /** A client of the last follower. */
    private TextClient client;

    private void start(int nodes, ReadPolicy reads) {
        cluster = OneThreadCluster.running(900, options -> {
            options.nodes = nodes;
            options.replicas = nodes;
            options.partitions = 1;
            options.electionTimeoutMillis = ELECTION_TIMEOUT_MILLIS;
            options.commandTimeoutMillis = 5_000;
            options.reads = reads;
        });
        List<Integer> replicas = cluster.config().buildRing().replicas(0);
        leader = replicas.get(0);
        followers = replicas.subList(1, nodes);
        cluster.runUntil(() -> cluster.leaderOf(0) == leader, 20_000, "the preferred node leads");
        client = cluster.client(followers.get(nodes - 2));
        writeMillis();
    }

    private long writeMillis() {
        return cluster.millisOfSet(client, "key", "value");
    }

    private long term() {
        return cluster.rafts(followers.get(0)).get(0).term();
    }

    private void reject(int one, int other, boolean rejects) {
        cluster.world().reject(SimCluster.host(one), SimCluster.host(other), rejects);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void theNextVoterOfTheRingLeadsAtOnce(int nodes) {
        start(nodes, ReadPolicy.INDEX);
        long term = term();
        cluster.kill(leader);
        assertThat(writeMillis()).isLessThan(SHORT_MILLIS);
        assertThat(cluster.leaderOf(0)).isEqualTo(followers.get(0));
        assertThat(term()).isEqualTo(term + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aVoterWithALongerLogLeadsAtOnceIfTheNextVoterCannotWin(int nodes) {
        start(nodes, ReadPolicy.INDEX);
        cluster.world().clogLink(SimCluster.host(leader), SimCluster.host(followers.get(0)), 30);
        writeMillis();
        cluster.kill(leader);
        assertThat(writeMillis()).isLessThan(SHORT_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,1", "0,2", "0,3", "0,5", "0,8", "0,20", "1,0", "1,2", "1,8", "1,20"})
    void aSecondOfFiveNodesMayEndDuringTheElection(int follower, long laterMillis) {
        start(5, ReadPolicy.INDEX);
        cluster.kill(leader);
        cluster.runMillis(laterMillis);
        cluster.kill(followers.get(follower));
        assertThat(writeMillis()).isLessThan(SHORT_MILLIS);
    }

    @Test
    void aLeaderThatRestartsAtOnceIsReplacedAtOnce() {
        start(3, ReadPolicy.INDEX);
        cluster.kill(leader);
        cluster.start(leader);
        assertThat(writeMillis()).isLessThan(SHORT_MILLIS);
    }

    @Test
    void aLeaseIsNeverCutShort() {
        start(3, new ReadPolicy(ReadPolicy.Mode.LEASE, 1));
        cluster.kill(leader);
        assertThat(writeMillis()).isGreaterThan(ELECTION_TIMEOUT_MILLIS - SHORT_MILLIS);
    }

    @Test
    void aLeaderThatIsCutOffIsReplacedOnlyAfterTheTimeout() {
        start(3, ReadPolicy.INDEX);
        cluster.isolate(leader);
        assertThat(writeMillis()).isGreaterThan(ELECTION_TIMEOUT_MILLIS - SHORT_MILLIS);
    }

    @Test
    void oneVoterWithAWrongHintChangesNoTerm() {
        start(3, ReadPolicy.INDEX);
        long term = term();
        reject(leader, followers.get(0), true);
        cluster.runMillis(3_000);
        assertThat(cluster.leaderOf(0)).isEqualTo(leader);
        assertThat(term()).isEqualTo(term);
    }

    @Test
    void aProcessCausesOnlyOneEarlyElection() {
        start(3, ReadPolicy.INDEX);
        long[] terms = new long[2];
        for (int round = 0; round < terms.length; round++) {
            cluster.runUntil(() -> cluster.leaderOf(0) == leader, 30_000, "the preferred node leads");
            long before = term();
            followers.forEach(follower -> reject(leader, follower, true));
            cluster.runMillis(SHORT_MILLIS);
            terms[round] = term() - before;
            cluster.world().mendAllLinks();
            cluster.runMillis(2_000);
        }
        assertThat(terms).containsExactly(1, 0);
    }
}
