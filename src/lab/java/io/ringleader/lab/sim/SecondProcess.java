package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.node.Environment;
import io.ringleader.node.Node;
import java.io.IOException;

/** A process that an operator has started by mistake: on another machine, with an empty disk and the id of a node. */
public final class SecondProcess {
    private static final String HOST = "second";
    /** The process has the addresses that the machine of the node would have after so many replacements. */
    private static final int REPLACED = 9;

    private final SimCluster cluster;
    private final Machine machine;

    /** Starts the process. */
    public SecondProcess(SimCluster cluster, int id) {
        this.cluster = cluster;
        cluster.note("a second process starts as node " + id);
        VirtualWorld world = cluster.world();
        ClusterConfig file = ClusterOptions.on(cluster.options().member(id, REPLACED), cluster.config());
        MemoryDisk disk = new MemoryDisk(world.random().nextLong());
        machine = new Machine(id, disk, new MachineClock(world), cluster.options(), file);
        try {
            new Node(file, id, machine.boot(world, HOST, () -> {}, Environment.UNOBSERVED)).start();
        } catch (IOException e) {
            throw cluster.failure("The second process cannot start", e);
        }
    }

    public void kill() {
        cluster.note("the second process of node " + machine.id + " is killed");
        machine.process.kill();
    }
}
