package io.ringleader.lab.sim.episode;

import io.ringleader.lab.sim.fault.Condition;
import java.util.List;

/**
 * Where and for how long the nodes of an {@link EpisodeRun} have troubles. Some situations need several choices to fit
 * together, so independent choices would seldom produce them.
 */
enum Focus {
    /** Any troubles, mostly short ones. */
    NONE(Condition.values()),
    /** The node of the client is absent for longer than a command may take, and then continues with its old commands. */
    ABSENT_NODE(Condition.PAUSED, Condition.PAUSED, Condition.ASLEEP, Condition.CUT_OFF),
    /** No disk can write for longer than a command may take, so writes fail while reads still work. */
    NO_WRITES(Condition.HANGING_DISK, Condition.FULL_DISK);

    final List<Condition> conditions;

    Focus(Condition... conditions) {
        this.conditions = List.of(conditions);
    }
}
