package io.ringleader.node.cluster;

import static io.ringleader.storage.Storage.losesPower;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ClusterRecord;
import io.ringleader.config.ClusterSettings;
import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.gateway.ServerIds;
import io.ringleader.it.KeptBytes;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.VirtualProcess;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.LoopRef;
import io.ringleader.net.CapturedLog;
import io.ringleader.raft.PersistentState;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.NodeLoader.Loaded;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests which files node 1 of 3 writes when it joins a cluster or begins one. */
class ClusterEntryTest {
    private static final ClusterConfig CONFIG = new ClusterOptions().changed(options -> {});
    /** Always returns the same number, so a node always gets the same server id. */
    private static final RandomGenerator RANDOM = () -> 0x1234_5678L << 17;

    private static final long SERVER = ServerIds.draw(1, RANDOM);
    private static final Cluster CLUSTER =
            new Cluster(77, new TreeMap<>(Map.of(1, SERVER, 2, 2L, 3, 3L)), CONFIG.ringRecord());

    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final VirtualProcess process = world.process("node1");
    private final List<Long> adopted = new ArrayList<>();

    /** No other node can be reached. */
    private static final class Nobody implements ClusterSender {
        @Override
        public void announce(ClusterBootstrap.NewNode greeting) {}

        @Override
        public void announce(Cluster cluster) {}

        @Override
        public void send(int node, Cluster cluster) {}
    }

    private static OwnCluster ownCluster(MemoryDisk disk) throws IOException {
        return new OwnCluster(CONFIG, 1, disk, RANDOM);
    }

    /** A node that belongs to the cluster already. The test records the rings that it adopts. */
    private OwnCluster member(MemoryDisk disk) throws IOException {
        start(disk, CLUSTER);
        OwnCluster ownCluster = ownCluster(disk);
        ownCluster.connect(
                process.loop("raft", 0),
                new LoopRef<>(process.loop("log", 0)),
                new Nobody(),
                ring -> adopted.add(ring.version()),
                replicas -> {});
        return ownCluster;
    }

    private static Loaded recover(MemoryDisk disk) throws IOException {
        return NodeLoader.open(disk, new WriteAheadLog.Options(1 << 20, 1 << 16), 1 << 12, new Random(1));
    }

    /** Starts the node, which joins the cluster if it is in none. Returns its replicas. */
    private static Map<Integer, PersistentState> start(MemoryDisk disk, Cluster heard) throws IOException {
        OwnCluster ownCluster = ownCluster(disk);
        Loaded recovered = recover(disk);
        Map<Integer, PersistentState> replicas = new HashMap<>(recovered.groups());
        ownCluster.connect(null, null, new Nobody(), ring -> {}, replicas::putAll);
        Set<Integer> existing = recovered.groups().keySet();
        if (!ownCluster.stored.isEntered()) {
            ownCluster.entry.continueToJoin(existing, recovered.log());
        }
        if (!ownCluster.stored.isEntered()) {
            ownCluster.entry.onKept(heard, ownCluster.entry.keep(heard, existing, recovered.log()));
        }
        assertThat(ownCluster.stored.isEntered()).isTrue();
        recovered.log().close();
        return replicas;
    }

    private static void requireAllReplicas(Map<Integer, PersistentState> replicas) {
        assertThat(replicas.keySet())
                .containsExactlyInAnyOrderElementsOf(CONFIG.buildRing().partitionsOf(1));
        replicas.forEach((partition, state) -> {
            assertThat(state.server()).isEqualTo(SERVER);
            assertThat(state.configuration())
                    .isEqualTo(CLUSTER.firstVoters(CONFIG.buildRing().replicas(partition)));
        });
    }

    @Test
    void aFounderHasAllItsReplicasAfterAnyCrash() throws IOException {
        int change = 0;
        boolean crashed = true;
        while (crashed) {
            MemoryDisk disk = new MemoryDisk(++change);
            disk.losePowerAfter(change);
            crashed = losesPower(() -> start(disk, CLUSTER));
            disk.powerLoss();
            requireAllReplicas(start(disk, CLUSTER));
            requireAllReplicas(start(disk, CLUSTER));
        }
        assertThat(change).as("changes of the disk").isGreaterThan(10);
    }

    @Test
    void nodesOfAnotherClusterAreIgnored() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        OwnCluster ownCluster = member(disk);
        ownCluster.entry.onCluster(2, "node2:12211", new Cluster(78, CLUSTER.founders(), CONFIG.ringRecord()));
        assertThat(ownCluster.entry.isStranger(2)).isTrue();
        assertThat(ownCluster.entry.isStranger(3)).isFalse();
        ownCluster.entry.onCluster(2, "node2:12211", CLUSTER);
        assertThat(ownCluster.entry.isStranger(2)).isFalse();
    }

    /** The disks of all nodes may not be mounted. The operator must not begin a new cluster then. */
    @Test
    void aNewNodeWithTheFileOfALaterRingAsksForItsDisk() {
        assertThat(ClusterEntry.advice(4, "/data"))
                .contains("the cluster exists already", "Is /data the right data directory")
                .doesNotContain("ring.version = 1");
    }

    @Test
    void aNodeThatJoinsLaterHasNoReplicasYet() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        Cluster older = new Cluster(78, new TreeMap<>(Map.of(1, 1L, 2, 2L, 3, 3L)), CONFIG.ringRecord());
        assertThat(start(disk, older)).isEmpty();
        assertThat(start(disk, CLUSTER))
                .as("the node belongs to the older cluster")
                .isEmpty();
        assertThat(ownCluster(disk).stored.isEntered()).isTrue();
    }

    /** The later ring may assign the partitions to other nodes than the ring with which the groups began. */
    @Test
    void aFounderThatMissedTheFoundingHasNoReplicasYet() throws IOException {
        Cluster later = CLUSTER.with(CLUSTER.record().with(CONFIG.ringRecord().withVersion(2)));
        assertThat(start(new MemoryDisk(1), later)).isEmpty();
    }

    @Test
    void aNodeThatStartsWithAnOlderFileGoesByTheRingInForce() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        OwnCluster ownCluster = member(disk);
        RingRecord next = new ClusterOptions()
                .changed(options -> options.nodes = 5)
                .ringRecord()
                .withVersion(2);
        ownCluster.rings.onRecord(new ClusterRecord(next, ClusterSettings.NONE));
        world.runMillis(1);
        assertThat(ownCluster(disk).rings.inForce()).contains(next);
    }

    /** Suppose the cluster began before the operator wrote the last two nodes into the file. */
    @Test
    void theLogSaysHowToChangeToTheRingOfTheFile() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        start(disk, CLUSTER);
        try (CapturedLog log = new CapturedLog(RingKeeper.class)) {
            new OwnCluster(new ClusterOptions().changed(options -> options.nodes = 5), 1, disk, RANDOM);
            assertThat(log.warnings())
                    .singleElement()
                    .asString()
                    .contains("write \"version = 2\" under [ring]", "use \"ringleader apply\"");
        }
    }

    @Test
    void aClusterHasTheBytesOfEarlierReleases() {
        HostPort client = HostPort.of("10.0.0.1:11211");
        HostPort peer = HostPort.of("[fd00::1]:21211");
        RingRecord ring = new RingRecord(
                3,
                16,
                2,
                64,
                1.25,
                List.of(
                        new RingRecord.Member(1, client, peer, Optional.of("north")),
                        new RingRecord.Member(300, client, peer, Optional.empty())));
        Cluster cluster = new Cluster(77, new TreeMap<>(Map.of(1, SERVER, 300, -1L)), ring);
        KeptBytes.assertKept("cluster", cluster.encode());
        assertThat(Cluster.decode(KeptBytes.of("cluster"))).isEqualTo(cluster);
    }

    @Test
    void aRingIsFollowedOnlyWhenItIsOnDisk() throws IOException {
        OwnCluster ownCluster = member(new MemoryDisk(1));
        RingRecord first = CONFIG.ringRecord();
        process.stall("log", 1_000_000_000);
        ownCluster.rings.onRecord(new ClusterRecord(first.withVersion(3), ClusterSettings.NONE));
        ownCluster.rings.onRecord(new ClusterRecord(first.withVersion(2), ClusterSettings.NONE));
        world.runMillis(900);
        assertThat(adopted).as("it is not on disk yet").isEmpty();
        world.runMillis(200);
        assertThat(adopted).containsExactly(3L);
        ownCluster.entry.onCluster(
                2, "node2:12211", CLUSTER.with(CLUSTER.record().with(first.withVersion(2))));
        ownCluster.rings.onRecord(new ClusterRecord(first.withVersion(3), ClusterSettings.NONE));
        world.runMillis(1);
        assertThat(adopted).as("no newer ring has arrived").containsExactly(3L);
    }

    @Test
    void anotherNumberOfPartitionsIsRefusedWithTheRightOne() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        start(disk, CLUSTER);
        ClusterConfig other = new ClusterOptions().changed(options -> options.partitions = 8);
        assertThatThrownBy(() -> new OwnCluster(other, 1, disk, RANDOM))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("cluster.partitions is 8, but the cluster has 4. Put the former number back");
    }

    @Test
    void aFileWithPartitionKeysIsRefusedForDataWithoutThem() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        start(disk, CLUSTER);
        assertThatThrownBy(() -> new OwnCluster(CONFIG.with(Schema.PARTITION_KEYS, true), 1, disk, RANDOM))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("has no partition keys, so remove cluster.partition_keys");
    }

    @Test
    void dataWithPartitionKeysOpensOnlyWithThem() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        start(disk, CLUSTER.with(CLUSTER.record().with(CLUSTER.ring().withPartitionKeys())));
        assertThatThrownBy(() -> ownCluster(disk))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("write \"partition_keys = true\" under [cluster]");
        assertThat(new OwnCluster(CONFIG.with(Schema.PARTITION_KEYS, true), 1, disk, RANDOM).stored.isEntered())
                .isTrue();
    }
}
