package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/**
 * Tests how a {@link Configuration} is encoded, and how it counts majorities. The tests include joint configurations
 * (§6).
 */
class ConfigurationTest {
    private static final Configuration JOINT = new Configuration(1, List.of(1L, 2L, 3L), List.of(3L, 4L, 5L));

    /**
     * Returns the highest value that a majority of the servers has reached. Simply counts, for each value, the servers
     * that have reached it.
     */
    private static long naive(long[] values) {
        return LongStream.of(values)
                .filter(value -> 2
                                * LongStream.of(values)
                                        .filter(other -> other >= value)
                                        .count()
                        > values.length)
                .max()
                .orElseThrow();
    }

    /**
     * Returns the same value as {@link #naive}, but lets a {@link Configuration} compute it. Server n has reached
     * {@code values[n]}.
     */
    private static long reachedByMajority(long[] values) {
        List<Long> servers = LongStream.range(0, values.length).boxed().toList();
        return new Configuration(1, servers).reachedByMajority(server -> values[(int) server]);
    }

    @Property
    void theValueOfAMajorityEqualsThatOfANaiveCount(
            @ForAll @Size(min = 1, max = 9) @LongRange(max = 12) long[] values) {
        assertThat(reachedByMajority(values)).isEqualTo(naive(values));
    }

    @Property
    void extremeValuesDoNotOverflow(@ForAll @Size(min = 1, max = 7) long[] values) {
        assertThat(reachedByMajority(values)).isEqualTo(naive(values));
    }

    @Test
    void aJointConfigurationNeedsAMajorityOfEachHalf() {
        assertThat(JOINT.isMajority(Set.of(1L, 2L, 3L)::contains)).isFalse();
        assertThat(JOINT.isMajority(Set.of(3L, 4L, 5L)::contains)).isFalse();
        assertThat(JOINT.isMajority(Set.of(1L, 3L, 4L)::contains)).isTrue();
        assertThat(JOINT.reachedByMajority(server -> server)).isEqualTo(2);
    }

    /** Because of this common server, the old and the new voters never make different decisions (§6). */
    @Property(tries = 300)
    void aJointMajoritySharesAServerWithAMajorityOfEachHalf(
            @ForAll @Size(min = 1, max = 5) Set<@LongRange(min = 1, max = 7) Long> old,
            @ForAll @Size(min = 1, max = 5) Set<@LongRange(min = 1, max = 7) Long> next,
            @ForAll Set<@LongRange(min = 1, max = 7) Long> some,
            @ForAll Set<@LongRange(min = 1, max = 7) Long> others) {
        Configuration joint = new Configuration(1, List.copyOf(old), List.copyOf(next));
        Configuration half = new Configuration(1, List.copyOf(old));
        Set<Long> shared = new HashSet<>(some);
        shared.retainAll(others);

        if (joint.isMajority(some::contains)
                && (half.isMajority(others::contains) || joint.next().isMajority(others::contains))) {
            assertThat(shared).isNotEmpty();
        }
    }

    @Property
    void aConfigurationIsReadAsItWasWritten(
            @ForAll long version, @ForAll @Size(max = 9) Set<Long> voters, @ForAll @Size(max = 9) Set<Long> next) {
        Configuration configuration = new Configuration(version, List.copyOf(voters), List.copyOf(next));
        byte[] bytes = configuration.encode();

        assertThat(Configuration.decode(bytes, 0, bytes.length)).isEqualTo(configuration);
        for (int length = 0; length < bytes.length; length++) {
            int cut = length;
            assertThatThrownBy(() -> Configuration.decode(bytes, 0, cut)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aServerWithoutVotersCannotCountAMajority() {
        assertThatThrownBy(() -> Configuration.NONE.isMajority(server -> true)).hasMessageContaining("knows no voters");
    }
}
