package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.StateDigest;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaDigestsTest {
    private static final List<Long> THREE = List.of(1L, 2L, 3L);
    private static final List<Long> TWO = List.of(1L, 2L);

    private final ReplicaDigests digests = new ReplicaDigests(0);

    private void hear(List<Long> voters, long index, long server, long value) {
        digests.add(new StateDigest(index, server, value, StateDigest.ORDERED_FORMAT), voters);
    }

    @Test
    void aReplicaThatDiffersFromAMajorityIsNotTrusted() {
        hear(THREE, 7, 2, 666);
        hear(THREE, 7, 1, 5);
        assertThat(digests.trusted(THREE)).isEqualTo(THREE);
        hear(THREE, 7, 3, 5);
        assertThat(digests.trusted(THREE)).containsExactly(1L, 3L);
        assertThat(digests.differ(THREE)).isTrue();
        assertThat(digests.differences()).isEqualTo(1);
        assertThat(digests.differ(List.of(1L, 3L, 4L))).isFalse();
    }

    @Test
    void digestsOfDifferentFormatsAreNotCompared() {
        hear(THREE, 7, 1, 5);
        hear(THREE, 7, 2, 5);
        digests.add(new StateDigest(7, 3, 666, StateDigest.SUM_FORMAT), THREE);
        assertThat(digests.trusted(THREE)).isEqualTo(THREE);
        assertThat(digests.differences()).isZero();
    }

    @Test
    void ofTwoDifferentReplicasBothStayTrusted() {
        hear(TWO, 7, 1, 5);
        hear(TWO, 7, 2, 6);
        assertThat(digests.trusted(TWO)).isEqualTo(TWO);
        assertThat(digests.differ(TWO)).isTrue();
        hear(TWO, 9, 1, 5);
        assertThat(digests.differ(TWO)).isTrue();
        hear(TWO, 9, 2, 5);
        assertThat(digests.differ(TWO)).isFalse();
        assertThat(digests.differences()).isEqualTo(1);
    }

    @Test
    void statesAfterDifferentEntriesAreNotCompared() {
        hear(THREE, 7, 1, 5);
        hear(THREE, 8, 2, 6);
        hear(THREE, 8, 3, 6);
        hear(THREE, 7, 1, 5);
        assertThat(digests.differ(THREE)).isFalse();
    }

    @Test
    void learnersAreNotCounted() {
        hear(TWO, 7, 3, 6);
        hear(TWO, 7, 4, 6);
        hear(TWO, 7, 1, 5);
        hear(TWO, 7, 2, 5);
        assertThat(digests.differ(TWO)).isFalse();
    }
}
