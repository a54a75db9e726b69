package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.node.Environment;
import io.ringleader.node.Node;
import io.ringleader.raft.StepObserver;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;

/** A process that an operator has started by mistake: on another machine, with the id of a node. */
public final class SecondProcess {
    private static final String HOST = "second";
    /** The process has the addresses that the machine of the node would have after so many replacements. */
    private static final int REPLACED = 30;
    /** A copy has other addresses, because nodes that have accepted a second process keep dialling its address. */
    private static final int REPLACED_FOR_TESTS = REPLACED + 1;

    private static final long PAUSE_MILLIS = 300;

    private final SimCluster cluster;
    private final Machine machine;

    /**
     * Starts the process with an empty disk, and with the addresses of the other nodes. If the other nodes accept the
     * process, it lives until it creates its first replica, because the checks know only one disk of each node.
     */
    public SecondProcess(SimCluster cluster, int id) {
        this(cluster, id, new MemoryDisk(cluster.world().random().nextLong()), wrongFile(cluster, id), false);
    }

    /** Starts the process with a copy of the node's disk, and with a file that names only machines for tests. */
    public static SecondProcess forTests(SimCluster cluster, int id, MemoryDisk copy) {
        return withFile(cluster, id, copy, fileForTests(cluster));
    }

    /** Returns the file of the node with the addresses of another machine. All other nodes have their real addresses. */
    public static ClusterConfig wrongFile(SimCluster cluster, int id) {
        return ClusterOptions.on(cluster.options().member(id, REPLACED), cluster.configurationOf(id));
    }

    public static ClusterConfig fileForTests(SimCluster cluster) {
        RingRecord ring = cluster.ring();
        RingRecord elsewhere = ring.withVersion(1)
                .withNodes(
                        ring.replicas(),
                        ring.nodeIds().stream()
                                .map(node -> cluster.options().member(node, REPLACED_FOR_TESTS))
                                .toList());
        return cluster.file(elsewhere);
    }

    /** Starts the process with any disk and any file. */
    public static SecondProcess withFile(SimCluster cluster, int id, MemoryDisk disk, ClusterConfig file) {
        return new SecondProcess(cluster, id, disk, file, true);
    }

    /** Starts the process with a copy of the disk, at the addresses of a node that is down. No checked client reaches it. */
    static SecondProcess inPlaceOf(SimCluster cluster, int id, MemoryDisk disk, ClusterConfig file) {
        SecondProcess second =
                withFile(cluster, id, disk.copy(cluster.world().random().nextLong()), file);
        second.machine.process.refusesClients = () -> true;
        return second;
    }

    private SecondProcess(SimCluster cluster, int id, MemoryDisk disk, ClusterConfig file, boolean mayHaveReplicas) {
        this.cluster = cluster;
        cluster.note("a second process starts as node " + id);
        VirtualWorld world = cluster.world();
        machine = new Machine(id, disk, new MachineClock(world, "a second machine"), cluster.options(), file);
        IntFunction<StepObserver> observers = partition -> {
            if (!mayHaveReplicas) {
                kill();
            }
            return Environment.UNOBSERVED.apply(partition);
        };
        try {
            new Node(file, id, machine.boot(world, HOST, () -> {}, () -> {}, observers)).start();
        } catch (IOException e) {
            throw cluster.failure("The second process cannot start", e);
        }
    }

    public TextClient client() {
        return cluster.client(
                machine.config.node(machine.id).orElseThrow(),
                3 * machine.config.timeouts().commandTimeoutMillis());
    }

    /** Returns a task that sends the text, unseen by all checks. The task does not keep this process in memory. */
    public Runnable sender(String text) {
        ClientHost host = cluster.clientHost();
        NodeConfig node = machine.config.node(machine.id).orElseThrow();
        return () ->
                host.client(node.client(), 0, TextClient.Listener.NONE, false).sendOnly(text);
    }

    /** Lets clients send these commands again and again, unseen by all checks, as long as the process lives. */
    public void keepBusy(List<String> commands) {
        if (machine.isUp()) {
            NodeConfig node = machine.config.node(machine.id).orElseThrow();
            for (String command : commands) {
                TextClient client = cluster.clientHost().client(node.client(), 0, TextClient.Listener.NONE, true);
                client.sendWithin(2 * PAUSE_MILLIS, command, answer -> client.close());
            }
            cluster.world().after(PAUSE_MILLIS, () -> keepBusy(commands));
        }
    }

    public void kill() {
        cluster.note("the second process of node " + machine.id + " is killed");
        machine.process.kill();
    }
}
