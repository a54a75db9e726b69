package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Target;
import java.util.List;
import java.util.Random;

/** The clients of one workload. They check the contents of their answers, and fail the run if one is wrong. */
public interface Clients {
    /** Clients that protect values by locks. */
    static List<Clients> locks(Target cluster, Random random, Coverage coverage) {
        return List.of(new LockTurns(cluster, random, coverage));
    }

    /** Clients that transfer money, and clients that check that each get shows whole transactions. */
    static List<Clients> bank(Target cluster, Random random, Coverage coverage) {
        return List.of(
                new Accounts(cluster, random, coverage, 0), new WholeTransactions(cluster, random, coverage, false));
    }

    /** Stores what the clients need, before any fault happens. */
    default void prepare() {}

    /** @param tempo stretches the pauses of the clients by this factor */
    void start(int tempo);

    /** Runs commands that wait for the cluster, for about this time, while faults happen. */
    default void runCommands(long millis) {}

    /** Called when the clients must send no new commands. */
    void stop();

    boolean isAnswered();

    /** Makes the final checks at this node or proxy. All nodes must be up, and no command may be under way. */
    default void verify(int node) {}
}
