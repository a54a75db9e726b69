package io.ringleader.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.ReportDraft;
import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.http.Json;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.node.status.ReplicaReport.Sync;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the report about a cluster of three nodes with one partition. Often, only some of the nodes have answered. */
class ClusterReportTest {
    private final ReportDraft second = node(2, "follower", 1, 7);
    private final ReportDraft third = node(3, "follower", 1, 7);

    private static ReportDraft node(int id, String role, int leader, int term) {
        Map<String, String> raft = new TreeMap<>();
        raft.put("0:role", role);
        raft.put("0:standing", "voter");
        raft.put("0:leader", Integer.toString(leader));
        raft.put("0:term", Integer.toString(term));
        return new ReportDraft(id, "node-" + id)
                .with("stats settings", Map.of("partitions", "1"))
                .with("stats raft", raft);
    }

    private static ReportDraft with(ReportDraft node, Map<String, String> general) {
        return node.copy().with("stats", general);
    }

    private static ReportDraft leaderOfThree() {
        ReportDraft leader = node(1, "leader", 1, 7);
        leader.raft().putAll(Map.of("0:lag_2", "0", "0:sync_2", "replicate", "0:lag_3", "0", "0:sync_3", "replicate"));
        return leader;
    }

    private static String print(ReportDraft... nodes) {
        StringWriter text = new StringWriter();
        new ClusterReport(ReportDraft.parseAll(nodes), Optional.empty())
                .print(new PrintWriter(text), Optional.empty(), "shop.toml");
        return text.toString();
    }

    private static boolean isWell(ReportDraft... nodes) {
        return new ClusterReport(ReportDraft.parseAll(nodes), Optional.empty()).isWell();
    }

    @Test
    void followersReportALeaderThatWasNotAsked() {
        ReportDraft follower = node(1, "follower", 2, 7);

        assertThat(isWell(follower)).isTrue();
        assertThat(print(follower))
                .contains("1 of 1 partitions have a leader\n0 of 0 partitions that these nodes lead")
                .containsPattern("\n +0 +2 +7 +- ");
    }

    @Test
    void withoutAnswersPartitionsAreNotReported() {
        assertThat(print(ReportDraft.silent(0, "127.0.0.1:12211", "it closed the connection")))
                .startsWith("None of these nodes answers. Check that these are the addresses for clients.\n")
                .contains("it closed the connection")
                .doesNotContain("partition");
    }

    @Test
    void aNodeWithDamagedFilesIsNamedUntilTheyAreDeleted() {
        ReportDraft damaged = with(second, Map.of("damage_set_aside_millis", "1000"));
        String found = "Node 2 found DAMAGED files and set them aside at 1970-01-01T00:00:01Z. Check its disk. ";

        assertThat(print(leaderOfThree(), damaged, third))
                .contains(found + "The other nodes have copied the data back: delete");
        ReportDraft filling = leaderOfThree();
        filling.raft().put("0:sync_2", "snapshot");
        assertThat(print(filling, damaged, third)).contains(found + "The other nodes copy the data back. Keep the");
        assertThat(print(leaderOfThree(), second, third)).doesNotContain("DAMAGED");
    }

    @Test
    void damagedFilesAreKeptWhileALeaderHasNotReportedItsReplicas() {
        ReportDraft damaged = with(second, Map.of("damage_set_aside_millis", "1000"));

        assertThat(print(damaged)).contains("Keep the directory damaged-... in its data directory until all");
    }

    @Test
    void damagedFilesAreKeptIfAPartitionHasNoLeader() {
        ReportDraft damaged = with(node(2, "follower", 0, 7), Map.of("damage_set_aside_millis", "1000"));

        assertThat(print(damaged, node(3, "follower", 0, 7)))
                .contains("Partitions without a leader cannot copy their data back. Keep the directory damaged-...");
    }

    /** The leader already sends new entries to the follower, but the follower still lacks older ones. */
    @Test
    void aFollowerIsInStepOnlyWithTheLogOfItsLeader() {
        ReportDraft leader = leaderOfThree();
        for (ReportDraft node : List.of(leader, second, third)) {
            node.raft().putAll(Map.of("0:last_index", "50000", "0:applied_index", "50000", "0:caught_up", "true"));
        }
        assertThat(print(leader, second, third)).contains("1 of 1 partitions have all replicas in step\n");

        second.raft().putAll(Map.of("0:last_index", "10", "0:applied_index", "10"));
        assertThat(print(leader, second, third)).contains("0 of 1 partitions have all replicas in step;");
    }

    @Test
    void aNodeThatAnswersWithoutAReplicaIsNotInStep() {
        second.raft().clear();
        assertThat(print(leaderOfThree(), second, third)).contains("0 of 1 partitions have all replicas in step;");
    }

    @Test
    void theWordOfTheLeaderCountsForNodesThatWereNotAsked() {
        assertThat(print(leaderOfThree())).contains("1 of 1 partitions have all replicas in step\n");
    }

    @Test
    void theCauseAndTheRemedyAreNamedIfAMajorityHasLostItsData() {
        RingRecord ring =
                new ClusterOptions().changed(options -> options.partitions = 1).ringRecord();
        ReportDraft whole = node(1, "follower", 0, 7);
        ReportDraft withRing = whole.with(ring);
        ReportDraft empty = node(2, "follower", 0, 0);
        ReportDraft reverted = node(3, "follower", 0, 5);
        empty.raft().put("0:standing", "learner");
        assertThat(print(withRing, empty, reverted)).doesNotContain("NO MAJORITY");

        reverted.raft().putAll(Map.of("0:standing", "learner", "0:reverted", "true"));
        assertThat(print(withRing, empty, reverted))
                .contains("1 of 1 partitions have NO MAJORITY WITH DATA: 0. Nodes [2, 3] came back empty")
                .contains("run: ringleader recover --config shop.toml")
                .containsPattern("node-3 +up, but reverted");
    }

    @Test
    void theProxiesOfEachRunningNodeAreShown() {
        ReportDraft[] nodes = {
            with(leaderOfThree(), Map.of("proxies", "2")),
            with(second, Map.of("proxies", "0")),
            ReportDraft.silent(3, "node-3", "Connection refused")
        };

        assertThat(print(nodes)).contains("\nLinks of proxies: 2 at node 1, 0 at node 2\n");
        assertThat(Json.of(new ClusterReport(ReportDraft.parseAll(nodes), Optional.empty()).facts(Optional.empty())))
                .containsSubsequence("\"proxies\":2}", "\"proxies\":0}", "\"proxies\":null}");
    }

    @Test
    void aClusterWithoutProxiesGetsNoLineAboutThem() {
        assertThat(print(with(leaderOfThree(), Map.of("proxies", "0")), second, third))
                .isEqualTo(print(leaderOfThree(), second, third));
    }

    @Test
    void programsReceiveTheSameReport() {
        ReportDraft dead = ReportDraft.silent(3, "node-3", "Connection refused");

        ReportDraft leader = leaderOfThree().with("stats settings", Map.of("release", "1.2.0", "commit", "1a2b3c4"));

        ClusterFacts facts =
                new ClusterReport(ReportDraft.parseAll(leader, second, dead), Optional.empty()).facts(Optional.empty());

        assertThat(facts.well()).isFalse();
        assertThat(Json.of(facts)).contains("{\"node\":2,\"up\":true,\"lag\":0,\"sync\":\"replicate\"}");
        assertThat(facts.nodes())
                .containsExactly(
                        new ClusterFacts.Node(1, "node-1", true, "up", 1, 1, "1.2.0", "1a2b3c4", Optional.of(0L)),
                        new ClusterFacts.Node(2, "node-2", true, "up", 1, 0, "", "", Optional.of(0L)),
                        new ClusterFacts.Node(
                                3, "node-3", false, "down: Connection refused", 0, 0, "", "", Optional.empty()));
        assertThat(facts.partitions())
                .containsExactly(new ClusterFacts.Partition(
                        0,
                        1,
                        true,
                        false,
                        7,
                        0,
                        0,
                        0,
                        0,
                        "",
                        List.of(
                                new ClusterFacts.Follower(2, true, 0, Sync.REPLICATE),
                                new ClusterFacts.Follower(3, false, 0, Sync.REPLICATE))));
    }

    static List<RingRecord.Member> members(IntStream ids) {
        return ids.mapToObj(id -> new RingRecord.Member(
                        id, new HostPort("10.0.0." + id, 1), new HostPort("10.0.0." + id, 2), Optional.empty()))
                .toList();
    }

    /** A ring of these nodes. It has one partition, with replicas on the first three nodes. */
    private static RingRecord ring(int version, int... ids) {
        return new RingRecord(version, 1, 3, 16, 1.25, members(IntStream.of(ids)));
    }

    /** The report of a node in a ring of these nodes. */
    private static ReportDraft inRing(ReportDraft node, int... ids) {
        return node.copy().with(ring(8, ids));
    }

    /**
     * Suppose a cluster began before the operator wrote the last nodes into the file. Then the cluster does not use these
     * nodes, and everything else looks well.
     */
    @Test
    void aRingOfTheFileThatIsNotInForceIsReported() {
        List<NodeReport> nodes = ReportDraft.parseAll(inRing(leaderOfThree(), 1, 2, 3), second, third);

        for (RingRecord good : List.of(ring(8, 1, 2, 3), ring(7, 1, 2, 4))) {
            assertThat(new ClusterReport(nodes, Optional.of(good)).isWell()).isTrue();
        }
        for (RingRecord other : List.of(ring(8, 1, 2, 3, 4), ring(9, 1, 2, 3, 4))) {
            ClusterReport report = new ClusterReport(nodes, Optional.of(other));
            StringWriter text = new StringWriter();
            report.print(new PrintWriter(text), Optional.empty(), "shop.toml");
            assertThat(report.isWell()).isFalse();
            assertThat(report.facts(Optional.empty()).fileDiffers()).isTrue();
            assertThat(text.toString())
                    .contains(
                            "Ring 8 is in force, but the configuration file describes another ring. To change to the"
                                    + " ring of the file, write \"version = 9\" under [ring], check the file with \"ringleader plan\", and use \"ringleader apply\".");
        }
    }

    @Test
    void aPartitionIsOnItsWayUntilItsVotersAreThoseOfTheRing() {
        ReportDraft fourth = node(4, "follower", 1, 7);
        fourth.raft().put("0:standing", "learner");

        assertThat(print(inRing(leaderOfThree(), 1, 2, 3), second, third)).doesNotContain("on their way");
        assertThat(print(inRing(leaderOfThree(), 1, 2, 4), second, third, fourth))
                .contains(
                        "1 of 1 partitions are on their way to where ring 8 wants them; 1 replicas are being filled\n");
    }

    /** The new configuration file does not name node 4, so the command does not ask it. */
    @Test
    void aPartitionThatARemovedNodeLeadsIsOnItsWay() {
        ReportDraft first = inRing(node(1, "follower", 4, 7), 1, 2, 3);

        assertThat(print(first, node(2, "follower", 4, 7), node(3, "follower", 4, 7)))
                .contains("1 of 1 partitions are on their way to where ring 8 wants them;");
    }

    @Test
    void aNodeThatHasLeftIsNotMissed() {
        ReportDraft first = inRing(leaderOfThree(), 1, 2, 3);
        ReportDraft left = new ReportDraft(4, "node-4").with("stats", Map.of("may_be_stopped", "1"));

        assertThat(print(first, second, third, left)).contains("node-4  up, holds nothing and may be stopped");
        assertThat(isWell(first, second, third, ReportDraft.silent(4, "node-4", "Connection refused")))
                .isTrue();
        assertThat(isWell(first, second, ReportDraft.silent(3, "node-3", "Connection refused")))
                .isFalse();
    }

    @Test
    void theFollowerOfTheLatestTermIsBelieved() {
        assertThat(print(node(1, "follower", 2, 7), node(3, "follower", 4, 8))).containsPattern("\n +0 +4 +8 ");
    }

    @Test
    void aNodeThatSaysItDoesNotLeadIsNotReportedAsLeader() {
        ReportDraft follower = node(1, "follower", 2, 7);
        ReportDraft deposed = node(2, "follower", 0, 7);

        assertThat(isWell(follower, deposed)).isFalse();
        assertThat(print(follower, deposed)).contains("0 of 1 partitions have a leader; not 0");
    }

    @Test
    void ofTwoLeadersTheOneOfTheLaterTermIsReported() {
        assertThat(print(node(1, "leader", 1, 7), node(2, "leader", 2, 8))).containsPattern("\n +0 +2 +8 ");
    }

    @Test
    void aLeaderIsNotHealthyBesideTwoReplicasOfALaterTerm() {
        ReportDraft[] nodes = {leaderOfThree(), node(2, "candidate", 0, 8), node(3, "follower", 0, 8)};

        assertThat(isWell(nodes)).isFalse();
        assertThat(print(nodes)).contains("0 of 1 partitions have a leader");
    }

    @Test
    void aLeaderWithAQuorumStaysBesideACandidateOfALaterTerm() {
        assertThat(print(leaderOfThree(), second, node(3, "candidate", 0, 8)))
                .contains("1 of 1 partitions have a leader")
                .containsPattern("\n +0 +1 +7 ");
    }

    @Test
    void aRevertedReplicaDoesNotLeadInAnyTerm() {
        ReportDraft reverted = node(3, "leader", 3, 9);
        reverted.raft().put("0:reverted", "true");

        assertThat(print(leaderOfThree(), second, reverted)).containsPattern("\n +0 +1 +7 ");
    }

    @Test
    void aNodeThatLimpsIsReportedButLeavesTheClusterWell() {
        ReportDraft slow = with(second, Map.of("limp_millis", "200"));

        assertThat(print(leaderOfThree(), slow, third)).contains("up, but limps: it answers 200 ms later");
        assertThat(isWell(leaderOfThree(), slow, third)).isTrue();
    }

    @Test
    void aFullOrHangingDiskIsReported() {
        Map<String, String> full = Map.of("disk_full", "1", "disk_usable_bytes", "5000000");
        Map<String, String> hangs = Map.of("disk_hangs_millis", "1700");

        assertThat(isWell(leaderOfThree(), second, third)).isTrue();
        assertThat(isWell(leaderOfThree(), with(second, full), third)).isFalse();
        assertThat(print(leaderOfThree(), with(second, full), third))
                .contains("up, but its disk is full: 4 MiB are left")
                .doesNotContain("can be written");
        assertThat(print(leaderOfThree(), with(second, full), with(third, hangs)))
                .contains("1 of 1 partitions have a leader\n0 of 1 partitions can be written; not 0")
                .contains("its disk hangs, for 1700 ms now");
    }

    @Test
    void goneFilesAreReportedInsteadOfAFullDisk() {
        ReportDraft bare = with(second, Map.of("files_gone", "1", "disk_full", "1"));

        assertThat(isWell(leaderOfThree(), bare, third)).isFalse();
        assertThat(print(leaderOfThree(), bare, third)).contains("ITS FILES ARE GONE");
        assertThat(print(node(1, "follower", 0, 7), with(node(2, "follower", 0, 7), bare.fields("stats"))))
                .contains("ringleader backup --config")
                .doesNotContain("ringleader recover");
    }

    /** The node cannot write although its disk has room, for example because the process has too many open files. */
    @Test
    void aDiskWithRoomIsNotCalledFull() {
        Map<String, String> stuck =
                Map.of("disk_full", "1", "disk_usable_bytes", "50000000000", "disk_wanted_bytes", "268435456");
        ReportDraft follower = with(second, stuck);

        assertThat(isWell(leaderOfThree(), follower)).isFalse();
        assertThat(print(leaderOfThree(), follower))
                .contains("up, but it cannot write, although its disk has room: read what it has logged")
                .doesNotContain("full");
    }

    @Test
    void aNearlyFullDiskIsReported() {
        Map<String, String> little = Map.of("disk_usable_bytes", "50000000", "disk_wanted_bytes", "268435456");
        ReportDraft follower = with(second, little);

        assertThat(isWell(leaderOfThree(), follower)).isFalse();
        assertThat(print(leaderOfThree(), follower)).contains("its disk is nearly full: 47 MiB are left");
    }

    @Test
    void aNodeThatSendsItsClientsAwayIsReported() {
        ReportDraft cutOff = with(node(3, "pre_candidate", 0, 7), Map.of("accepting_conns", "0"));

        assertThat(isWell(leaderOfThree(), cutOff)).isFalse();
        assertThat(print(leaderOfThree(), cutOff)).contains("up, but serves no clients");
    }

    @Test
    void aLeaderWithoutFollowersIsNotInStepIfTheRingHasThreeReplicas() {
        assertThat(print(inRing(node(1, "leader", 1, 7), 1, 2, 3)))
                .contains(
                        "0 of 1 partitions have all replicas in step",
                        "1 of 1 partitions have ONLY ONE COPY instead of 3");
    }

    @Test
    void noRecoveryIsSuggestedWhileTheReplicasFollowALeader() {
        assertThat(print(ReportDraft.silent(1, "node-1", "connection refused"), second, third))
                .contains("follow a leader that does not answer this command")
                .doesNotContain("recover");
    }

    @Test
    void aRecoveryIsSuggestedIfOnlyALearnerRemembersTheLeader() {
        third.raft().put("0:standing", "learner");
        assertThat(print(ReportDraft.silent(1, "node-1", "connection refused"), third))
                .contains("ringleader recover");
    }

    @Test
    void noRecoveryIsSuggestedBesideANodeThatIsTooOld() {
        assertThat(print(withRecovery(node(1, "follower", 0, 7), "refuses_old_release", "1")))
                .contains("Upgrade those nodes")
                .doesNotContain("recover");
    }

    private static ReportDraft withRecovery(ReportDraft node, String name, String value) {
        return node.copy().with("stats recovery", Map.of(name, value));
    }

    @Test
    void damagedFilesAreKeptAfterARecovery() {
        ReportDraft damaged = with(second, Map.of("damage_set_aside_millis", "1000"));

        assertThat(print(withRecovery(leaderOfThree(), "in_force", "5000"), damaged, third))
                .contains("may have the ONLY COPY of some writes")
                .doesNotContain("delete");
    }

    @Test
    void aFormerMemberIsNamedAndTheClusterIsNotWell() {
        ReportDraft leader = withRecovery(leaderOfThree(), "former_member_2", "old:12211");

        assertThat(print(leader, second, third)).contains("as a second cluster: node 2 at old:12211. Stop them");
        assertThat(isWell(leader, second, third)).isFalse();
    }

    @Test
    void movesFromIsSuggestedOnlyIfANodeActsAsACopy() {
        ReportDraft alone = node(1, "follower", 0, 7);

        assertThat(print(withRecovery(alone, "acts_as_copy", "1"))).contains("ringleader recover", "moves_from");
        assertThat(print(withRecovery(alone, "acts_as_copy", "0"))).doesNotContain("moves_from");
    }

    /** Returns a node that leads the first partitions of a cluster with partition keys. */
    private static ReportDraft withSizes(int partitions, long memoryBytes, long... sizes) {
        Map<String, String> raft = new TreeMap<>();
        for (int partition = 0; partition < sizes.length; partition++) {
            raft.put(partition + ":role", "leader");
            raft.put(partition + ":bytes", Long.toString(sizes[partition]));
        }
        RingRecord ring = new RingRecord(1, partitions, 1, 1, 1, members(IntStream.of(1))).withPartitionKeys();
        Map<String, String> settings = Map.of("partitions", "" + partitions, "memory_bytes", "" + memoryBytes);
        return new ReportDraft(1, "node-1")
                .with("stats settings", settings)
                .with("stats raft", raft)
                .with(ring);
    }

    @Test
    void aLargePartitionIsNamedButTheClusterIsWell() {
        ReportDraft node = withSizes(4, 699, 10, 10, 70, 10);
        assertThat(print(node)).contains("Partition 2 has 70 % of the data", "keys --by partition-key");
        assertThat(isWell(node)).isTrue();
    }

    @Test
    void aPartitionIsLargeOnlyBesideTheMemoryAndTheKnownPartitions() {
        assertThat(List.of(
                        withSizes(4, 700, 10, 10, 70, 10),
                        withSizes(4, 100, 10, 10, 30, 10),
                        withSizes(16, 100, 20, 20)))
                .noneMatch(node -> print(node).contains("of the data"));
    }
}
