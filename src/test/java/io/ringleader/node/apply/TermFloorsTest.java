package io.ringleader.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.apply.PartitionTimes.Stamp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TermFloorsTest {
    private final TermFloors floors = new TermFloors(1);
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void beginTerm5() {
        stamp(5, 10_000);
        floors.listen(() -> events.add("new term"), () -> events.add("broken"));
    }

    private void stamp(long term, long millis) {
        floors.onStamp(0, term, new Stamp(millis, 0), millis);
    }

    @Test
    void theUsualDelaysOfEntriesChangeNothing() {
        stamp(5, 9_500);
        stamp(5, 10_500);
        assertThat(events).isEmpty();
        assertThat(floors.of(0).time().timeMillis()).isEqualTo(9_500);
    }

    @Test
    void aFollowerThatCatchesUpRaisesItsFloor() {
        stamp(5, 60_000);
        assertThat(events).isEmpty();
        assertThat(floors.of(0).time().timeMillis()).isEqualTo(59_500);
    }

    @Test
    void aStampBelowTheFloorBreaksIt() {
        stamp(5, 9_499);
        assertThat(events).containsExactly("broken");
    }

    @Test
    void aNewLeaderMayBeBehind() {
        stamp(6, 1_000);
        assertThat(events).containsExactly("new term");
    }

    /** A single node whose log was reverted uses its terms again. */
    @Test
    void aStampOfAnEarlierTermBreaksTheFloor() {
        stamp(4, 10_000);
        assertThat(events).containsExactly("broken");
    }
}
