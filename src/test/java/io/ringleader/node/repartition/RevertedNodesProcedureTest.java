package io.ringleader.node.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.StoppedNode;
import io.ringleader.cli.backup.Restoration;
import io.ringleader.cli.backup.StoppedCluster;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.recover.Recovery;
import io.ringleader.cli.repartition.Repartition;
import io.ringleader.config.ClusterConfig;
import io.ringleader.gateway.ServerIds;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.node.OneThreadCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows "Reverted nodes" in docs/rare-procedures.md for each row of its table, until each partition has all its replicas
 * again. The cluster has 24 items from before the snapshots, and the key "newer" from after them.
 */
class RevertedNodesProcedureTest {
    private static final int OLD_ITEMS = 24;

    private final Map<Integer, MemoryDisk> movedAway = new TreeMap<>();
    private OneThreadCluster cluster;
    private ClusterConfig oldFile;

    // ---- the rows

    @Test
    void aRevertedMinorityLosesNothing() throws InterruptedException {
        Runnable revert = stock(3).snapshot(3);
        writeNewer();
        revert.run();

        follow(oldFile, 3);

        requireOldItemsAndNewer("kept");
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aRevertedHalfOrMajorityKeepsTheWritesThatAnotherNodeHas(int replicas) throws InterruptedException {
        StockedCluster stocked = stock(replicas);
        int holder = stocked.leaderOf(stocked.partitionOf("newer"));
        Runnable revert = stocked.snapshot(
                IntStream.of(1, 2, 3).filter(node -> node != holder).toArray());
        writeNewer();
        revert.run();

        follow(oldFile);

        requireOldItemsAndNewer("kept");
    }

    @Test
    void aRevertedOnlyReplicaKeepsItsItems() throws InterruptedException {
        StockedCluster stocked = stock(1);
        Runnable revert = stocked.snapshot(stocked.leaderOf(stocked.partitionOf("newer")));
        writeNewer();
        revert.run();

        follow(oldFile);

        requireOldItemsAndNewer(null);
    }

    @Test
    void aWriteThatOnlyAStoppedNodeHasComesBackFromItsDirectory() throws InterruptedException, IOException {
        StockedCluster stocked = stock(3);
        cluster.kill(2);
        cluster.runMillis(3_000);
        Runnable revert = stocked.snapshot(3);
        writeNewer();
        cluster.kill(1);
        revert.run();
        cluster.start(2);
        cluster.runMillis(4_000);

        follow(oldFile, 1);
        requireOldItemsAndNewer(null);
        restoreMovedDirectories(oldFile);

        requireOldItemsAndNewer("kept");
    }

    /** The file gives nodes 1 and 2 new addresses, so the recovery makes node 3 a cluster of its own. */
    @Test
    void formerMembersJoinAgain() throws InterruptedException {
        stock(3);
        cluster.nodes().forEach(cluster::crash);
        List.of(1, 2).forEach(cluster::moveMachine);
        ClusterConfig file = cluster.file(cluster.ring()
                .withVersion(2)
                .withNodes(3, cluster.nodes().stream().map(cluster::member).toList()));
        cluster.nodes().forEach(node -> cluster.configure(node, file));
        cluster.start(3);
        recover(file);
        cluster.set(3, "newer", "kept");
        cluster.start().runMillis(5_000);
        assertThat(cluster.stats(3, "stats recovery")).containsKeys("former_member_1", "former_member_2");

        follow(file, 1, 2);

        requireOldItemsAndNewer("kept");
    }

    @Tag("check")
    @Test
    void nodesThatHaveMissedARepartitionGetTheNewerData() throws InterruptedException {
        revertToBeforeARepartition();

        follow(cluster.file(cluster.ring()), 2, 3);

        requireOldItemsAndNewer("kept");
    }

    @Tag("check")
    @Test
    void theOldPartitionsContinueIfTheRepartitionedNodeIsLost() throws InterruptedException {
        revertToBeforeARepartition();

        follow(oldFile, 1);

        requireOldItemsAndNewer(null);
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theLaterMembersContinueAfterARepartitionOfARevertedNode(int replicas)
            throws InterruptedException, IOException {
        cluster = OneThreadCluster.running(5, options -> {
            options.nodes = 1;
            options.replicas = 1;
            options.spares = 2;
            options.partitions = 4;
            options.peerSecret = Optional.of("a secret of all nodes");
        });
        OneThreadCluster.setKeys(cluster.client(1), OLD_ITEMS, i -> "value" + i);
        MemoryDisk snapshot = cluster.disk(1).copy(1);
        cluster.apply(replicas, 1, 2, 3);
        cluster.awaitPlacement();
        assertThat(cluster.leaderOf(cluster.partitionOf("newer")) != 1 || replicas == 3)
                .as("a later member has the newer key")
                .isTrue();
        writeNewer();
        ClusterConfig file = cluster.file(cluster.ring());
        cluster.endRaftChecks();
        cluster.nodes().forEach(cluster::kill);
        cluster.replaceDisk(1, snapshot);
        cluster.start(1);
        cluster.runMillis(4_000);
        Members members = Members.of(file, new Terminal(cluster, 600_000));
        Repartition command = new Repartition(members, file.peerSecret(), StockedCluster.EIGHT, Set.of(), line -> {});
        command.plan();
        command.carryOut();
        cluster.start().runMillis(8_000);

        follow(file, 1);
        if (replicas == 1) {
            restoreMovedDirectories(file);
        }

        requireOldItemsAndNewer("kept");
    }

    @Tag("check")
    @Test
    void ofTwoSidesTheSideOfTheLastCommandContinues() throws InterruptedException {
        revertToBeforeARepartition();
        cluster.crash(1);
        recover(oldFile);
        cluster.set(2, "newer", "after the recovery");
        cluster.start(1);
        cluster.runMillis(4_000);
        assertThat(cluster.stats(2, "stats recovery")).containsKey("former_member_1");

        follow(oldFile, 1);

        requireOldItemsAndNewer("after the recovery");
    }

    // ---- the accidents

    private StockedCluster stock(int replicas) {
        StockedCluster stocked = new StockedCluster(3, replicas);
        cluster = stocked;
        oldFile = stocked.config();
        return stocked;
    }

    /** Also waits until the other nodes have stored how long each log is. */
    private void writeNewer() {
        cluster.set(1, "newer", "kept");
        cluster.runMillis(12_000);
    }

    private void revertToBeforeARepartition() throws InterruptedException {
        StockedCluster stocked = stock(3);
        Runnable revert = stocked.snapshot(2, 3);
        stocked.repartition();
        writeNewer();
        revert.run();
        cluster.runMillis(4_000);
    }

    // ---- the procedure

    /** Takes steps 1 to 3. */
    private void follow(ClusterConfig file, int... outdated) throws InterruptedException {
        for (int node : outdated) {
            cluster.crash(node);
            movedAway.put(node, cluster.wipe(node));
            cluster.configure(node, file);
        }
        cluster.start().runMillis(8_000);
        if (hasLeaderlessReplica() || cluster.nodes().stream().anyMatch(this::isSilent)) {
            for (int node : cluster.nodes().stream().filter(this::isSilent).toList()) {
                cluster.kill(node);
                cluster.start(node);
            }
            cluster.runMillis(8_000);
            recoverIfNeeded(file);
        }
        if (file.ringRecord().version() > cluster.ring().version()) {
            cluster.apply(file.ringRecord());
        }
        StockedCluster.requireAllReplicas(cluster, file.ringRecord());
    }

    private boolean hasLeaderlessReplica() {
        return cluster.nodes().stream()
                .flatMap(node -> cluster.facts(node).replicas().stream())
                .anyMatch(replica -> replica.leader() == ServerIds.NO_NODE);
    }

    private boolean isSilent(int node) {
        return cluster.stats(node, "stats raft").keySet().stream().anyMatch(name -> name.endsWith(":reverted"));
    }

    private void recoverIfNeeded(ClusterConfig file) throws InterruptedException {
        try {
            recover(file);
        } catch (CommandFailedException e) {
            assertThat(e).hasMessageContaining("nothing to recover");
        }
    }

    private void recover(ClusterConfig file) throws InterruptedException {
        cluster.runMillis(2_000);
        Recovery recovery = new Recovery(file, new Terminal(cluster, 60_000));
        recovery.carryOut(recovery.plan());
    }

    /** Takes step 4. */
    private void restoreMovedDirectories(ClusterConfig file) throws IOException {
        PrintWriter unread = new PrintWriter(Writer.nullWriter());
        for (int node : movedAway.keySet()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            StoppedCluster.Opener opener =
                    path -> new StoppedNode(path, movedAway.get(node), file.name(), () -> {}, false);
            new StoppedCluster(List.of(Path.of("moved")), 0, opener).backUp(out, unread);
            byte[] backup = out.toByteArray();
            Restoration restore =
                    new Restoration(Members.of(file, new Terminal(cluster, 60_000)), "shop.toml", true, unread);
            restore.run(restore.verify(new ByteArrayInputStream(backup)), new ByteArrayInputStream(backup));
        }
    }

    /** @param newer null if the key is lost */
    private void requireOldItemsAndNewer(String newer) {
        for (int node : cluster.nodes()) {
            for (int i = 0; i < OLD_ITEMS; i++) {
                assertThat(cluster.client(node).value("key" + i)).isEqualTo("value" + i);
            }
            assertThat(cluster.client(node).value("newer")).isEqualTo(newer);
        }
    }
}
