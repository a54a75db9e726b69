package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/**
 * Tests how a {@link Configuration} is encoded, and how it counts majorities. {@link RaftMembershipTest} tests the
 * majorities of joint configurations (§6).
 */
class ConfigurationTest {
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

    @Tag("check")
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
