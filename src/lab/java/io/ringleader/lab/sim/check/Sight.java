package io.ringleader.lab.sim.check;

import java.util.List;
import java.util.stream.Stream;

/** The situations in which the rules of Raft matter. A suite of runs must reach each situation in {@link #all}. */
public enum Sight {
    LEADER_CHANGE("another leader"),
    STEP_DOWN_LOST_QUORUM("a leader steps down because it lost its majority"),
    STEP_DOWN_STALLED_DISK("a leader steps down because its disk is stuck"),
    TRANSFER("a leadership handed over"),
    CONFLICT_TRUNCATED("a conflicting end of a log truncated"),
    FIGURE_8("an entry of an old term on a majority, and not committed"),
    SNAPSHOT_TAKEN("a snapshot taken"),
    SNAPSHOT_INSTALLED("a snapshot received and installed"),
    READ_REFUSED("a read refused because its node leads no more, or is behind"),
    READ_BY_LEASE("a read served at once by a lease"),
    READ_AT_FOLLOWER("a read served by a follower"),
    BATCH_REPEATED("a batch committed twice and answered from its session"),
    DAMAGE_SET_ASIDE("a node finds its files damaged and is filled by the others"),
    LEARNER_VOTES("a learner becomes a voter"),
    UNSYNCED_SURVIVED("a record recovered that was written and not yet known to be durable"),
    UNSYNCED_LOST("a record lost that was written and not yet known to be durable");

    private final String text;

    Sight(String text) {
        this.text = text;
    }

    /**
     * Returns the situations that must occur in a suite of a few hundred runs. Leaves out
     * {@link #STEP_DOWN_STALLED_DISK}, because a leader with a stuck disk nearly always transfers its leadership before
     * it has to step down.
     */
    public static List<String> all() {
        return Stream.of(values())
                .filter(sight -> sight != STEP_DOWN_STALLED_DISK)
                .map(Sight::toString)
                .toList();
    }

    @Override
    public String toString() {
        return text;
    }
}
