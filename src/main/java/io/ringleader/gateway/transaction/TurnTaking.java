package io.ringleader.gateway.transaction;

import io.ringleader.mark.Marks;
import java.util.List;

/**
 * Lets gateways take turns if their merged runs share popular keys. Suppose two such runs ask all partitions at once: each run
 * locks some partitions, and both abort.
 *
 * <p>After such a collision, a run first asks only its busiest partition, the <em>gate</em>. The gate probably has a popular key,
 * so it refuses the run while another gateway has its turn. This refusal costs little, and locks nothing. After its commit, a
 * gateway pauses, so that it does not keep the keys for itself. This is carrier sensing (CSMA), as in Ethernet.
 */
final class TurnTaking {
    /** The gate of a shorter run too often has none of the popular keys. */
    private static final int COMMANDS_MIN = 64;
    /** A collision shows popular keys if more than 1 / WIDE_SHARE of the participants have refused the run. */
    private static final int WIDE_SHARE = 4;
    /** A gateway stops taking turns after so many commits without such a collision. */
    private static final int COMMITS = 32;
    /** A longer run waits longer for its turn, because its commands would take longer one by one. */
    private static final int COMMANDS_PER_TRY = 8;

    private int commitsLeft;

    boolean isOn() {
        return commitsLeft > 0;
    }

    /** Returns the gate, and then all participants. */
    static List<int[]> gateFirst(TransactionPlan plan) {
        int[] partitions = plan.partitions();
        int busiest = 0;
        for (int i = 1; i < partitions.length; i++) {
            busiest = plan.commandsOf(i) > plan.commandsOf(busiest) ? i : busiest;
        }
        return List.of(new int[] {partitions[busiest]}, partitions);
    }

    /** Returns after how many attempts a member of this run stops waiting for its turn. */
    static int triesMax(TransactionPlan plan) {
        return plan.commands() / COMMANDS_PER_TRY;
    }

    /** @param refusals how many participants have named an obstacle */
    static boolean showsPopularKeys(TransactionPlan plan, int refusals) {
        return plan.commands() >= Marks.size("commands of a run that takes turns", 4, COMMANDS_MIN)
                && refusals >= Marks.size("refusals that show popular keys", 1, 2)
                && refusals > plan.partitions().length / WIDE_SHARE;
    }

    void start() {
        commitsLeft = COMMITS;
    }

    void stop() {
        commitsLeft = 0;
    }

    void onCommitted() {
        commitsLeft = Math.max(0, commitsLeft - 1);
    }
}
