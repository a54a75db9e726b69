package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Target;
import java.util.List;
import java.util.Random;

/** Clients that check their answers themselves. Their commands are not in the history that the checker judges. */
public interface SideClients {
    /** Clients that protect values by locks. */
    static List<SideClients> locks(Target cluster, Random random, Coverage coverage) {
        return List.of(new LockTurns(cluster, random, coverage));
    }

    /** Clients that transfer money, and clients that check that each get shows whole transactions. */
    static List<SideClients> bank(Target cluster, Random random, Coverage coverage) {
        return List.of(
                new Accounts(cluster, random, coverage, 0), new WholeTransactions(cluster, random, coverage, false));
    }

    void start();

    /** Called when the clients must send no new commands. */
    void stop();

    boolean isAnswered();

    /** Makes the final checks at this node. All nodes must be up, and no command may be under way. */
    void verify(int node);
}
