package io.ringleader.lab.trace;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Makes traces of a simulated cluster with three nodes and two partitions. */
final class ExampleRun {
    private static final int STEP_MILLIS = 100;

    private final TraceRing ring = new TraceRing(256 << 20);
    private final SimCluster cluster;

    private ExampleRun() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
        ClusterOptions options = new ClusterOptions();
        options.partitions = 2;
        cluster = new SimCluster(8, options, ring).start().awaitLeaders();
    }

    /** Returns a run of some seconds with cut links, a wrong clock, a crash and a pause. It ends with a failure. */
    static List<TraceEvent> eventful() {
        ExampleRun run = new ExampleRun();
        SimCluster cluster = run.cluster;
        run.write(900);
        cluster.isolate(cluster.leaderOf(0));
        run.write(900);
        cluster.heal();
        cluster.skew(2, -4_000);
        run.write(300);
        cluster.crash(cluster.leaderOf(0));
        run.write(900);
        cluster.start();
        cluster.pause(3, 400);
        cluster.noteDiskFault(3, "a sector reads with a flipped bit");
        run.write(1_500);
        cluster.failure("Partition 0: node 3 applied 9@2 where node 1 applied 9@3 <State Machine Safety>.", null);
        return run.ring.events();
    }

    /** Returns a run with at least this many events. */
    static List<TraceEvent> endless(int events) {
        ExampleRun run = new ExampleRun();
        while (run.ring.events().size() < events) {
            run.write(1_000);
        }
        return run.ring.events();
    }

    /** Lets time pass. In each step, a new client writes an item at each node that is up. */
    private void write(long millis) {
        for (long passed = 0; passed < millis; passed += STEP_MILLIS) {
            for (int node : cluster.nodes()) {
                if (cluster.isUp(node)) {
                    TextClient client = cluster.client(node);
                    client.send(TextClient.set(cluster.keyOf(node % 2, node), 0, "v"), answer -> client.close());
                }
            }
            cluster.runMillis(STEP_MILLIS);
        }
    }
}
