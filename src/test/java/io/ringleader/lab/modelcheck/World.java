package io.ringleader.lab.modelcheck;

import static io.ringleader.lab.modelcheck.Budget.CHANGES;
import static io.ringleader.lab.modelcheck.Budget.CRASHES;
import static io.ringleader.lab.modelcheck.Budget.DUPLICATES;
import static io.ringleader.lab.modelcheck.Budget.FOLLOWER_READS;
import static io.ringleader.lab.modelcheck.Budget.LOSSES;
import static io.ringleader.lab.modelcheck.Budget.MEETINGS;
import static io.ringleader.lab.modelcheck.Budget.PROPOSALS;
import static io.ringleader.lab.modelcheck.Budget.READS;
import static io.ringleader.lab.modelcheck.Budget.RECONNECTS;
import static io.ringleader.lab.modelcheck.Budget.REPORTED_READS;
import static io.ringleader.lab.modelcheck.Budget.REPORTS;
import static io.ringleader.lab.modelcheck.Budget.SILENCES;
import static io.ringleader.lab.modelcheck.Budget.SNAPSHOTS;
import static io.ringleader.lab.modelcheck.Budget.TICKS;
import static io.ringleader.lab.modelcheck.Budget.TRANSFERS;

import io.ringleader.lab.modelcheck.ModelChecker.Reached;
import io.ringleader.raft.HardState;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;

/**
 * The small clusters that the model checker explores. Each cluster tests a feature that the other clusters do not have.
 * The number of states is exact: if it changes, Raft behaves differently.
 */
enum World {
    CRASHES_OF_TWO(
            Bounds.of(2, 2, 2).with(PROPOSALS, 1).with(CRASHES, 1).withSlowDisks(),
            388_394,
            Set.of(Reached.ELECTED_IN_A_LATER_TERM, Reached.COMMITTED, Reached.RESTARTED, Reached.WRITES_LOST)),
    REPLICATION(
            Bounds.of(3, 2, 1).with(PROPOSALS, 1).with(DUPLICATES, 1),
            205_082,
            Set.of(Reached.TWO_LEADERS, Reached.COMMITTED, Reached.TRUNCATED)),
    SNAPSHOTS_OF_THREE(
            Bounds.of(3, 2, 1).with(SNAPSHOTS, 1).with(TICKS, 1),
            422_844,
            Set.of(Reached.TWO_LEADERS, Reached.TRUNCATED, Reached.SNAPSHOT_INSTALLED)),
    READS_OF_THREE(Bounds.of(3, 2, 1).with(READS, 1), 155_256, Set.of(Reached.TWO_LEADERS, Reached.READ_SERVED)),
    FOLLOWER_READS_OF_THREE(
            Bounds.of(3, 2, 1).with(FOLLOWER_READS, 1),
            195_102,
            Set.of(Reached.TWO_LEADERS, Reached.READ_SERVED_BY_FOLLOWER)),
    REPORTS_OF_THREE(
            withReport(Bounds.of(3, 2, 1).withLeader().with(PROPOSALS, 1)),
            39_903,
            Set.of(Reached.TWO_LEADERS, Reached.READ_SERVED_BY_REPORT, Reached.READ_SERVED_BY_FOLLOWER)),
    CRASHES_OF_THREE(
            Bounds.of(3, 2, 1).with(CRASHES, 1),
            354_891,
            Set.of(Reached.RESTARTED, Reached.TWO_LEADERS, Reached.COMMITTED)),
    /**
     * Figure 8 of the paper with three servers, after (b). Server 1 has led term 2, and server 3 has led term 3. Neither
     * has replicated its entry at index 2. If server 1 now leads term 4, it may copy its old entry to a majority (c). But
     * server 3 may still win term 5, and overwrite this entry (d). So server 1 must not commit it by counting (§5.4.2).
     *
     * <p>The trap needs single entries. Otherwise the old entry would travel with the first entry of term 4.
     */
    FIGURE_8(
            Bounds.of(3, 5, 1)
                    .withDisk(1, new HardState(2, 1), 1, 2)
                    .withDisk(2, new HardState(3, 3), 1)
                    .withDisk(3, new HardState(3, 3), 1, 3)
                    .withSingleEntries(),
            44_096,
            Set.of(Reached.TWO_LEADERS, Reached.COMMITTED, Reached.MAJORITY_OVERWRITTEN)),
    /** A new voter replaces the only voter. */
    CHANGE_OF_ONE(
            Bounds.of(1, 3, 1)
                    .withLeader()
                    .withChangeTo(2)
                    .with(CHANGES, 1)
                    .with(MEETINGS, 1)
                    .with(CRASHES, 1)
                    .with(TICKS, 1),
            12_336,
            Set.of(Reached.HANDED_OVER, Reached.VOTERS_CHANGED, Reached.RESTARTED, Reached.SERVER_DELETED)),
    /** A new server replaces one of three voters. At any moment, one of the four servers may be lost for good. */
    CHANGE_OF_THREE(
            changeOfThree().with(LOSSES, 1).with(TICKS, 1),
            166_093,
            Set.of(
                    Reached.TWO_LEADERS,
                    Reached.CHANGE_TAKEN_BACK,
                    Reached.CHANGE_COMPLETED_BY_ANOTHER_LEADER,
                    Reached.DISK_LOST,
                    Reached.SERVER_DELETED)),

    LARGE_CHANGE_NETWORK(
            Bounds.of(3, 2, 2).withLeader().withChangeTo(1, 2, 4).with(CHANGES, 1),
            353_535,
            Set.of(Reached.HANDED_OVER, Reached.CHANGE_TAKEN_BACK, Reached.CHANGE_COMPLETED_BY_ANOTHER_LEADER)),
    LARGE_CHANGE_SNAPSHOTS(
            changeOfThree().with(SNAPSHOTS, 1).with(TICKS, 1),
            363_339,
            Set.of(Reached.SNAPSHOT_INSTALLED, Reached.CHANGE_TAKEN_BACK, Reached.VOTERS_CHANGED)),
    LARGE_CHANGE_REMOVAL(
            changeOfThree().with(MEETINGS, 1).with(TICKS, 1),
            103_197,
            Set.of(Reached.CHANGE_TAKEN_BACK, Reached.VOTERS_CHANGED, Reached.SERVER_DELETED)),
    LARGE_CHANGE_REPORTS(
            withReport(changeOfThree()),
            671_265,
            Set.of(Reached.CHANGE_TAKEN_BACK, Reached.VOTERS_CHANGED, Reached.READ_SERVED_BY_REPORT)),
    LARGE_TRANSFERS(
            Bounds.of(3, 2, 1).with(TRANSFERS, 1).with(RECONNECTS, 1),
            676_992,
            Set.of(Reached.HANDED_OVER, Reached.TWO_LEADERS)),
    LARGE_ELECTIONS(Bounds.of(3, 3, 1), 1_046_205, Set.of(Reached.TWO_LEADERS, Reached.TRUNCATED)),
    LARGE_NETWORK(Bounds.of(3, 2, 2), 3_002_274, Set.of(Reached.TWO_LEADERS, Reached.TRUNCATED)),
    LARGE_DISKS(
            Bounds.of(3, 2, 1).with(CRASHES, 1).withSlowDisks(),
            6_010_449,
            Set.of(Reached.WRITES_LOST, Reached.TWO_LEADERS, Reached.TRUNCATED)),
    LARGE_READS(
            Bounds.of(3, 2, 1).with(READS, 1).with(TICKS, 1).with(SILENCES, 1),
            5_403_180,
            Set.of(Reached.READ_SERVED, Reached.TWO_LEADERS));

    final Bounds bounds;
    final int states;
    final Set<Reached> mustBeReached;

    World(Bounds bounds, int states, Set<Reached> mustBeReached) {
        this.bounds = bounds;
        this.states = states;
        this.mustBeReached = mustBeReached;
    }

    /** The row of this world in docs/verification.md. */
    String row() {
        StringJoiner events = new StringJoiner(", ");
        bounds.budgets()
                .forEach((event, times) -> events.add((times == 1 ? "" : times + " ")
                        + event.name().toLowerCase(Locale.ROOT).replace('_', ' ')));
        if (bounds.diskIsSlow()) {
            events.add("slow disks");
        }
        if (!bounds.disks().isEmpty()) {
            events.add("prepared disks");
        }
        if (bounds.sendsSingleEntries()) {
            events.add("single entries");
        }
        return String.format(
                Locale.ROOT,
                "| `%s` | %d, %d, %d | %s | %,d |\n",
                this,
                bounds.servers(),
                bounds.maxTerm(),
                bounds.maxInFlight(),
                events,
                states);
    }

    private static Bounds withReport(Bounds bounds) {
        return bounds.with(REPORTS, 1).with(REPORTED_READS, 1);
    }

    private static Bounds changeOfThree() {
        return Bounds.of(3, 2, 1).withLeader().withChangeTo(1, 2, 4).with(CHANGES, 1);
    }
}
