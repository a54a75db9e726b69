package io.ringleader.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.DiskFault;
import io.ringleader.lab.sim.FaultAtlas;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.repartition.StockedCluster;
import io.ringleader.ring.Ring;
import io.ringleader.storage.DamagedFiles;
import io.ringleader.store.command.Closure;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the {@link FaultAtlas} allows only disk faults by which no acknowledged write is lost. */
class FaultAtlasTest {
    /** In the header of a segment, see docs/formats.md. */
    private static final long PREVIOUS_END_OFFSET = 48;

    @Tag("long")
    @Test
    void acknowledgedWritesSurviveEveryAllowedDiskFault() {
        Map<DiskFault, Integer> hits = new EnumMap<>(DiskFault.class);
        int refusals = 0;
        for (int seed = 6_000; seed < 6_025; seed++) {
            Run run = new Run(seed);
            for (int round = 0; round < 12; round++) {
                run.round();
            }
            run.finish();
            run.hits.forEach((fault, count) -> hits.merge(fault, count, Integer::sum));
            refusals += run.refusals;
        }
        assertThat(hits).as("every fault has happened").containsOnlyKeys(DiskFault.values());
        assertThat(refusals).as("starts that were refused").isGreaterThan(25);
    }

    /** Two nodes have no old partition, and are still learners of their new partitions when the command ends. */
    @Test
    void aNodeThatAwaitsTheOnlyReplicaOfANewPartitionMayNotBeDamaged() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(7, 1);
        FaultAtlas atlas = new FaultAtlas(cluster);
        Ring ring = cluster.repartition(new Closure(16, false)).ring().ring();
        atlas.look();
        assertThat(cluster.nodes()).allMatch(node -> atlas.mayDamage(node) == (ring.replicaCount(node) == 0));
    }

    /** Runs one seed. Damages one node at a time, and then waits until all replicas are equal again. */
    private static final class Run {
        final OneThreadCluster cluster;
        final FaultAtlas atlas;
        final Random random;
        final Map<String, String> acknowledged = new HashMap<>();
        final Map<DiskFault, Integer> hits = new EnumMap<>(DiskFault.class);
        int refusals;
        int written;

        Run(long seed) {
            cluster = OneThreadCluster.running(seed);
            atlas = new FaultAtlas(cluster);
            random = new Random(seed);
        }

        void round() {
            write();
            int node = 1 + random.nextInt(3);
            DiskFault fault = DiskFault.values()[random.nextInt(DiskFault.values().length)];
            if (atlas.strike(node, fault, random)) {
                hits.merge(fault, 1, Integer::sum);
            }
            write();
            if (cluster.isUp(node)) {
                if (random.nextBoolean()) {
                    cluster.crash(node);
                } else {
                    cluster.kill(node);
                }
            }
            write();
            start(node);
            cluster.awaitEqualReplicas();
            atlas.look();
            cluster.nodes().forEach(this::requireNoDamageThatIsRead);
        }

        /** Damage after the end of a closed segment does no harm. The next segment says where this end is. */
        private void requireNoDamageThatIsRead(int node) {
            MemoryDisk disk = cluster.disk(node);
            assertThat(disk.damages())
                    .as("%s", cluster)
                    .allMatch(damage -> DamagedFiles.isSetAside(damage.path())
                            || damage.offset() >= recordedEnd(disk, damage.path()));
        }

        private static long recordedEnd(MemoryDisk disk, String path) {
            String next = disk.paths().stream()
                    .filter(other -> other.endsWith(".log") && path.endsWith(".log") && other.compareTo(path) > 0)
                    .findFirst()
                    .orElse("");
            return next.isEmpty()
                    ? Long.MAX_VALUE
                    : ByteBuffer.wrap(disk.content(next, PREVIOUS_END_OFFSET, Long.BYTES))
                            .getLong();
        }

        /** Does what an operator does: starts the node again, and if this fails, starts it with an empty directory. */
        private void start(int node) {
            cluster.mayFail(node);
            boolean wasWhole = atlas.isWhole(node);
            if (cluster.start(node)) {
                // a damaged file that no node needs is deleted without being read
                requireNoDamageThatIsRead(node);
                return;
            }
            refusals++;
            cluster.disk(node).faults().clear();
            if (!cluster.startDamaged(node)) {
                assertThat(wasWhole).as("refused without damage: %s", cluster).isFalse();
                atlas.empty(node);
                assertThat(cluster.start(node)).isTrue();
            }
        }

        private void write() {
            TextClient client = cluster.client(1 + random.nextInt(3));
            for (int i = 0; i < 5; i++) {
                String key = "key" + random.nextInt(20);
                String value = written++ + "v".repeat(random.nextInt(8_000));
                String answer = client.ask(TextClient.set(key, 0, value));
                if (answer.equals("STORED")) {
                    acknowledged.put(key, value);
                } else {
                    acknowledged.remove(key);
                }
            }
            client.close();
        }

        void finish() {
            cluster.nodes().forEach(cluster::crash);
            cluster.nodes().forEach(this::start);
            cluster.awaitLeaders();
            cluster.awaitEqualReplicas();
            TextClient client = cluster.client(1 + random.nextInt(3));
            acknowledged.forEach((key, value) ->
                    assertThat(client.value(key)).as("%s", cluster).isEqualTo(value));
        }
    }
}
