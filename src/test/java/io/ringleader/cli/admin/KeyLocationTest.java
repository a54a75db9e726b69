package io.ringleader.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.admin.PartitionReplicas.Holder;
import io.ringleader.cli.client.ReportDraft;
import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Unless a test changes the ring, the cluster has three nodes and one partition. */
class KeyLocationTest {
    private RingRecord ring = ringOf(1, 2, 3);

    private static RingRecord ringOf(int... ids) {
        List<RingRecord.Member> members = IntStream.of(ids)
                .mapToObj(id -> new RingRecord.Member(
                        id, new HostPort("n" + id, 1), new HostPort("n" + id, 2), Optional.of("z" + id)))
                .toList();
        return new RingRecord(1, 1, 3, 16, 1.25, members);
    }

    private ReportDraft empty(int id) {
        return new ReportDraft(id, "n" + id + ":1").with(ring);
    }

    private ReportDraft node(int id, String role, int leader, int term) {
        ReportDraft node = empty(id);
        node.raft().putAll(Map.of("0:role", role, "0:standing", "voter"));
        node.raft().putAll(Map.of("0:leader", Integer.toString(leader), "0:term", Integer.toString(term)));
        return node;
    }

    private static KeyLocation where(String key, ReportDraft... nodes) {
        return KeyLocation.of(key.getBytes(UTF_8), ReportDraft.parseAll(nodes));
    }

    private static String print(KeyLocation location) {
        StringWriter text = new StringWriter();
        location.print(new PrintWriter(text));
        return text.toString();
    }

    @Test
    void eachReplicaIsShownWithItsAddressZoneAndRole() {
        ReportDraft dead = ReportDraft.silent(1, "n1:1", "Connection refused");

        assertThat(print(where("hello", dead, node(2, "leader", 2, 7), node(3, "follower", 2, 7))))
                .isEqualTo("""
                        Key hello is in partition 0 of 1.
                        Node 2 leads this partition in term 7.

                        node  client  zone  role
                           1  n1:1    z1    down: Connection refused
                           2  n2:1    z2    leader
                           3  n3:1    z3    follower
                        """);
    }

    @Test
    void aNodeWithoutAReplicaDoesNotMakeThePartitionLeaderless() {
        ring = ringOf(1, 2, 3, 4);
        int stranger = IntStream.of(1, 2, 3, 4)
                .filter(id -> !ring.ring().replicas(0).contains(id))
                .findFirst()
                .orElseThrow();

        assertThat(print(where("k", empty(stranger))))
                .contains("no --node names a replica")
                .doesNotContain("NO LEADER");
    }

    @Test
    void theLeaderOfAnOlderTermIsDeposed() {
        KeyLocation location = where("k", node(1, "leader", 1, 6), node(2, "leader", 2, 7), node(3, "follower", 1, 6));

        assertThat(location.leader()).isEqualTo(2);
        assertThat(location.replicas()).map(Holder::role).containsExactly("deposed leader", "leader", "follower");
    }

    @Test
    void aLeaderIsDeposedEvenIfTheNewerTermHasNoLeader() {
        KeyLocation location = where("k", node(1, "leader", 1, 6), node(2, "candidate", 0, 7));

        assertThat(print(location)).contains("NO LEADER", "deposed leader");
    }

    @Test
    void aClaimToLeadAnOlderTermDoesNotConfirmTheWordOfAFollower() {
        assertThat(where("k", node(1, "leader", 1, 6), node(2, "follower", 1, 8))
                        .hasLeader())
                .isFalse();
    }

    @Test
    void aDeadNodeDoesNotLeadAlthoughItsFollowersStillNameIt() {
        ReportDraft deadWithoutId = ReportDraft.silent(0, "n1:1", "Connection refused");

        assertThat(where("k", deadWithoutId, node(2, "follower", 1, 7)).hasLeader())
                .isFalse();
    }

    @Test
    void followersReportALeaderThatWasNotAsked() {
        KeyLocation location = where("k", node(2, "follower", 1, 7));

        assertThat(location.leader()).isOne();
        assertThat(location.replicas()).map(Holder::role).containsExactly("not asked", "follower", "not asked");
    }

    @Test
    void aSilentAddressOutsideTheRingIsNamed() {
        assertThat(where("k", ReportDraft.silent(0, "other:1", "Connection refused"), empty(2))
                        .notes())
                .containsExactly("other:1 does not answer: Connection refused");
    }

    @Test
    void duringAChangeOfTheRingTheOldAndTheNewReplicasAreShown() {
        ring = ringOf(3, 4, 5);
        ReportDraft leader = node(1, "leader", 1, 7);
        leader.raft().putAll(Map.of("0:lag_2", "0", "0:sync_2", "probe"));
        ReportDraft learner = node(4, "follower", 1, 7);
        learner.raft().put("0:standing", "learner");

        assertThat(print(where("k", leader, node(3, "follower", 1, 7), learner, empty(5))))
                .endsWith("""
                           1  n1:1    -     leader, leaving
                           2  -       -     not asked, leaving
                           3  n3:1    z3    follower
                           4  n4:1    z4    learner
                           5  n5:1    z5    no replica yet
                        """);
    }

    @Test
    void withPartitionKeysTheTextInBracesChoosesThePartition() {
        ring = ring.repartitioned(64, true);

        KeyLocation location = where("cart:{17}", empty(1));

        assertThat(location.partition()).isEqualTo(where("17", empty(1)).partition());
        assertThat(print(location)).contains(" of 64, by its partition key 17.\n");
    }

    @Test
    void withoutPartitionKeysTheWholeKeyChoosesThePartition() {
        ring = ring.repartitioned(64, false);

        KeyLocation location = where("cart:{17}", empty(1));

        assertThat(location.partition()).isNotEqualTo(where("17", empty(1)).partition());
        assertThat(print(location)).contains(" of 64.\n", "the cluster has no partition keys");
    }

    @Test
    void aNodeFromBeforeARepartitionDoesNotLeadTheNewPartition() {
        ReportDraft old = node(1, "leader", 1, 9);
        old.settings().put("cluster_id", "0000000100000001");
        ring = ring.repartitioned(1, true);
        ReportDraft switched = node(2, "leader", 2, 2);
        switched.settings().put("cluster_id", "0000000100000002");

        assertThat(print(where("k", old, switched)))
                .contains("Node 2 leads", "down: it has the partitions from before a repartition");
    }

    @Test
    void anUnfinishedRepartitionIsNamed() {
        ReportDraft closed = node(1, "leader", 1, 7);
        closed.raft().putAll(Map.of("0:closed_for_partitions", "2", "0:closed_for_partition_keys", "false"));

        assertThat(print(where("k", closed))).contains("A repartition is unfinished");
    }

    @Test
    void nodesOfTwoClustersAreRefused() {
        ReportDraft one = node(1, "leader", 1, 7);
        one.settings().put("cluster_id", "0000000100000001");
        ReportDraft other = node(2, "leader", 2, 9);
        other.settings().put("cluster_id", "0000000200000001");

        assertThatThrownBy(() -> where("k", one, other)).hasMessageContaining("belong to different clusters");
    }
}
