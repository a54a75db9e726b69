package io.ringleader.node.repartition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.store.command.Closure;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command refuses before the outage whatever it can foresee, and the cluster keeps serving. */
class RefusedRepartitionTest {
    private final StockedCluster cluster = new StockedCluster(3, 3);

    private void requireRefusal(ThrowingCallable command, String... reason) {
        assertThatThrownBy(command).isInstanceOf(CommandFailedException.class).hasMessageContainingAll(reason);
        cluster.requireService(cluster.client(1));
        assertThat(cluster.ring().partitions()).isEqualTo(4);
    }

    @Test
    void anAbsentNodeIsNamed() {
        cluster.kill(3);
        requireRefusal(cluster::repartition, "node 3 does not answer", "--without 3");
    }

    @Test
    void aMajorityCannotBeLeftOut() {
        requireRefusal(() -> cluster.repartition(2, 3), "no majority without nodes [2, 3]");
    }

    @ParameterizedTest
    @CsvSource({"6, choose a multiple of 4", "2, restore a backup"})
    void theNumberMustBeAMultiple(int partitions, String advice) {
        requireRefusal(() -> cluster.repartition(new Closure(partitions, false)), advice);
    }

    @Test
    void replicasMustNotBeMoving() {
        cluster.apply(3, 1, 2, 3, 4);
        cluster.awaitPlacement();
        cluster.isolate(3);
        cluster.apply(3, 1, 2, 3);
        requireRefusal(cluster::repartition, "still moving or catching up");
    }

    @Test
    void aRingThatArrivesAfterTheCheckKeepsThePartitionsOpen() {
        cluster.before(StockedCluster.CLOSE, () -> cluster.apply(3, 1, 2, 3, 4));
        requireRefusal(cluster::repartition, "all partitions stay open");
    }

    @Test
    void aKeyThatPartitionKeysWouldMoveIsNamed() {
        String key = cluster.strayKey();
        cluster.set(1, key, "x");
        requireRefusal(() -> cluster.repartition(new Closure(8, true)), "would move the key " + key);
    }

    @Test
    void eachDiskNeedsRoomForTheNewFiles() {
        cluster.disk(2).faults().setCapacityBytes(cluster.disk(2).usedBytes() + (512 << 10));
        requireRefusal(cluster::repartition, "node 2: its disk has", "Make room");
    }

    @Test
    void eachHeapNeedsRoomForTheNewReplicas() {
        cluster.options().restartHeapBytes = 1 << 10;
        requireRefusal(cluster::repartition, "its heap is too small for its items in 8 partitions");
    }

    @Test
    void theCommandNeedsTheSecret() {
        requireRefusal(cluster.command(StockedCluster.EIGHT, Optional.of("another secret"))::plan, "secret");
    }
}
