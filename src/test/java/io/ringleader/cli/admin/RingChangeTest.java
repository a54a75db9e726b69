package io.ringleader.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.ReportDraft;
import io.ringleader.config.RingRecord;
import io.ringleader.net.peer.ClusterVersion;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the report about a new configuration file before it is applied. Each of the four partitions has a gigabyte. */
class RingChangeTest {
    private static final long GIB = 1L << 30;
    private static final RingRecord BEFORE = ring(1, 4, 3);

    private int clusterVersion = ClusterVersion.NEWEST;

    private static RingRecord ring(int version, int partitions, int nodes) {
        List<RingRecord.Member> members = ClusterReportTest.members(IntStream.rangeClosed(1, nodes));
        return new RingRecord(version, partitions, Math.min(3, nodes), 16, 1.25, members);
    }

    private static ReportDraft node(int id, long memoryBytes) {
        Map<String, String> raft = new TreeMap<>();
        for (int partition = 0; partition < 4 && id <= 3; partition++) {
            raft.put(partition + ":bytes", Long.toString(GIB));
            raft.put(partition + ":leader", "1");
            raft.put(partition + ":role", id == 1 ? "leader" : "follower");
        }
        return new ReportDraft(id, "node-" + id)
                .with(
                        "stats settings",
                        Map.of(
                                "memory_bytes",
                                Long.toString(memoryBytes),
                                "item_heap_bytes",
                                Long.toString(100 * memoryBytes)))
                .with("stats raft", raft)
                .with(BEFORE);
    }

    private static List<String> problems(RingRecord after, ReportDraft... nodes) {
        return RingChange.of(BEFORE, after, ReportDraft.parseAll(nodes)).problems();
    }

    @Test
    void aGoodFileHasNoProblems() {
        assertThat(problems(ring(2, 4, 4), node(1, 8 * GIB), node(2, 8 * GIB), node(3, 8 * GIB), node(4, 8 * GIB)))
                .isEmpty();
        assertThat(problems(BEFORE, node(1, 8 * GIB))).as("it is in force").isEmpty();
    }

    @Test
    void aNewNodeThatAddsNoMemoryIsNamedButIsNoProblem() {
        RingChange change =
                RingChange.of(BEFORE, ring(2, 4, 4), ReportDraft.parseAll(node(1, 8 * GIB), node(4, 8 * GIB)));
        StringWriter text = new StringWriter();
        change.print(new PrintWriter(text));
        assertThat(text.toString()).contains("can use 75 %", "without them: [4].", "load_factor = 1.0");
        assertThat(change.problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "1, 3, 4, true",
        "1, 1, 4, true",
        "2, 3, 5, true",
        "2, 3, 6, false",
        "16, 3, 4, false",
        "1, 1, 3, false",
        "1, 4, 4, false",
        "1, 5, 4, false"
    })
    void onlyGrowthThatNeedsMorePartitionsGetsAWarning(int partitions, int before, int after, boolean warns) {
        RingChange change = RingChange.of(ring(2, partitions, before), ring(3, partitions, after), List.of());
        assertThat(change.warning()
                        .filter(text -> text.contains("repartition first"))
                        .isPresent())
                .isEqualTo(warns);
    }

    @Test
    void aRepairOfThePlacementDuringAnUpgradeIsAProblem() {
        RingRecord split = ring(1, 1, 3).repartitioned(4, false);
        ReportDraft old = node(1, 8 * GIB);
        old.fields("stats settings").put("cluster_version", "16");
        assertThat(RingChange.of(split, split.withFirstPartitions(4).withVersion(3), ReportDraft.parseAll(old))
                        .problems())
                .singleElement()
                .asString()
                .contains("Finish the upgrade");
    }

    @Test
    void aNodeWithTooLittleMemoryIsNamed() {
        assertThat(problems(ring(2, 4, 4), node(1, 8 * GIB), node(2, 8 * GIB), node(3, 8 * GIB), node(4, GIB)))
                .singleElement()
                .asString()
                .matches("Node 4 would hold [234]\\.0 GiB and has room for 1\\.0 GiB: writes would fail\\. .*");
    }

    /**
     * Each node has three of the four partitions, before and after the change. But some nodes exchange one of their
     * partitions for the fourth. Such a node receives the new partition before it deletes the old one, so it holds four
     * partitions during the change.
     */
    @Test
    void thePlanShowsHowMuchANodeHoldsDuringTheChange() {
        RingRecord before = new RingRecord(1, 4, 3, 16, 1, ring(1, 4, 4).nodes());
        RingRecord after = new RingRecord(2, 4, 3, 77, 1, before.nodes());
        List<NodeReport> nodes =
                ReportDraft.parseAll(node(1, 3 * GIB), node(2, 3 * GIB), node(3, 3 * GIB), node(4, 3 * GIB));
        StringWriter text = new StringWriter();
        RingChange change = RingChange.of(before, after, nodes);
        change.print(new PrintWriter(text));
        assertThat(text.toString()).containsPattern("3 -> 3 +1.0 GiB +3.0 GiB +3.0 GiB +4.0 GiB");
        assertThat(change.problems())
                .isNotEmpty()
                .allMatch(
                        problem -> problem.matches("Node \\d may hold up to 4\\.0 GiB while replicas move, and has room"
                                + " for 3\\.0 GiB: writes could fail meanwhile\\. .*"));
    }

    @Test
    void aFullNodeIsNoProblemIfTheChangeAddsNothingToIt() {
        assertThat(problems(ring(2, 4, 4), node(1, GIB), node(2, GIB), node(3, GIB), node(4, 8 * GIB)))
                .isEmpty();
    }

    /**
     * Large values need more memory than their size. A new node is empty and cannot show how much more. So the report
     * estimates its room from the nodes that have such values.
     */
    @Test
    void aNewNodeHasOnlyRoomForItemsLikeThoseOfTheOthers() {
        ReportDraft one = node(1, 8 * GIB);
        one.fields("stats").put("fitting_bytes", Long.toString(4 * GIB));
        assertThat(problems(ring(2, 4, 4), one, node(2, 8 * GIB), node(3, 8 * GIB), node(4, 2 * GIB)))
                .singleElement()
                .asString()
                .matches("Node 4 would hold [234]\\.0 GiB and has room for 1\\.0 GiB: writes would fail\\. .*");
    }

    @Test
    void aNewNodeThatDoesNotAnswerIsNamed() {
        assertThat(problems(
                        ring(2, 4, 4),
                        node(1, 0),
                        node(2, 0),
                        node(3, 0),
                        ReportDraft.silent(4, "", "Connection refused")))
                .containsExactly("Node 4 is new and does not answer at 10.0.0.4:1: Connection refused. Start it first,"
                        + " with this file.");
    }

    /**
     * Some nodes may have been down when the cluster began. They can create their first replicas only while ring 1 is
     * in force.
     */
    @Test
    void theFirstRingStaysUntilAllPartitionsHaveALeader() {
        ReportDraft one = node(1, 0);
        one.raft().putAll(Map.of("2:leader", "0", "2:role", "follower"));
        assertThat(problems(ring(2, 4, 2), one, ReportDraft.silent(2, "", ""), ReportDraft.silent(3, "", "")))
                .singleElement()
                .asString()
                .startsWith("Partitions [2] have no leader. Start all nodes of ring 1 before you change it")
                .endsWith("If their data is lost for good, first run \"ringleader recover\".");
        assertThat(problems(BEFORE, one)).as("it is in force").isEmpty();
    }

    @Test
    void anElectionDoesNotPreventTheChangeOfTheFirstRing() {
        ReportDraft[] all = {node(1, 0), node(2, 0), node(3, 0)};
        for (ReportDraft each : all) {
            each.raft().putAll(Map.of("2:leader", "0", "2:role", "candidate", "2:standing", "voter"));
        }
        assertThat(problems(ring(2, 4, 2), all)).isEmpty();
    }

    /** Suppose another operator has already put a different ring into force, also with version 1. */
    @Test
    void aRingThatDoesNotFollowTheOneInForceIsNotJustRenumbered() {
        assertThat(problems(ring(1, 4, 2), node(1, 0), node(2, 0)))
                .containsExactly("ring.version is 1, but ring 1 is in force and differs. Start from what \"ringleader"
                        + " ring\" prints, and give yours version 2 under [ring].");
    }

    @Test
    void theNumberOfPartitionsIsFixed() {
        assertThat(problems(ring(2, 8, 3), node(1, 0)))
                .containsExactly(
                        "The file cannot be applied: cluster.partitions is 8, but the cluster has 4. Put the former"
                                + " number back. Only \"ringleader repartition\" can raise it.");
    }

    @Test
    void aFileTurnsPartitionKeysNeitherOnNorOff() {
        RingRecord next = ring(2, 4, 3);
        List<NodeReport> nodes = ReportDraft.parseAll(node(1, 0));
        assertThat(RingChange.of(BEFORE, next.withPartitionKeys(), nodes).problems())
                .singleElement()
                .asString()
                .contains("has no partition keys", "repartition --partition-keys");
        assertThat(RingChange.of(BEFORE.withPartitionKeys(), next, nodes).problems())
                .singleElement()
                .asString()
                .contains("write \"partition_keys = true\"");
        assertThat(RingChange.of(BEFORE.withPartitionKeys(), next.withPartitionKeys(), nodes)
                        .problems())
                .isEmpty();
    }

    /** Node 4 replaces node 3. The nodes hold 8 GiB, of which one partition has 5. */
    private List<String> problemsOfReplacement(RingRecord ring, long oldHeapGiB, long newHeapGiB, long newLimitGiB) {
        ReportDraft[] nodes = new ReportDraft[4];
        for (int id = 1; id <= 4; id++) {
            nodes[id - 1] = node(id, (id < 4 ? oldHeapGiB : newLimitGiB) * GIB);
            nodes[id - 1].settings().put("item_heap_bytes", Long.toString((id < 4 ? oldHeapGiB : newHeapGiB) * GIB));
            nodes[id - 1].settings().put("cluster_version", Integer.toString(clusterVersion));
        }
        nodes[0].raft().put("2:bytes", Long.toString(5 * GIB));
        return RingChange.of(
                        ring,
                        ring.withVersion(2).withNodes(3, ClusterReportTest.members(IntStream.of(1, 2, 4))),
                        ReportDraft.parseAll(nodes))
                .problems();
    }

    @Test
    void aNodeNeedsNoRoomForACopy() {
        assertThat(problemsOfReplacement(BEFORE.withPartitionKeys(), 20, 12, 12))
                .isEmpty();
    }

    @Test
    void duringAnUpgradeANodeNeedsRoomForACopyOfItsLargestPartition() {
        clusterVersion = ClusterVersion.OLDEST;
        assertThat(problemsOfReplacement(BEFORE.withPartitionKeys(), 20, 12, 12))
                .singleElement()
                .asString()
                .startsWith("Node 4 would hold 8.0 GiB and has room for 7.8 GiB");
        assertThat(problemsOfReplacement(BEFORE.withPartitionKeys(), 20, 13, 13))
                .isEmpty();
    }

    @Test
    void theCopyDoesNotCountAgainstALimitBelowTheHeap() {
        clusterVersion = ClusterVersion.OLDEST;
        assertThat(problemsOfReplacement(BEFORE.withPartitionKeys(), 20, 20, 8)).isEmpty();
    }

    @Test
    void anEqualNodeMayReplaceAFullNode() {
        assertThat(problemsOfReplacement(BEFORE.withPartitionKeys(), 12, 12, 12))
                .isEmpty();
    }

    @Test
    void withoutPartitionKeysAnUnknownDensityRefusesNothing() {
        assertThat(problemsOfReplacement(BEFORE, 20, 12, 12)).isEmpty();
    }
}
