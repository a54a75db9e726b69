package io.ringleader.lab.compare;

import io.ringleader.bench.BenchOptions.Protocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cluster with as many nodes as replicas and otherwise default settings. */
final class Ringleader extends Candidate implements FailOver.Elects {
    private static final int CLIENT_PORT = 21_211;
    private static final int PEER_PORT = 22_211;
    private static final int OTHER_BUILD_PORT_SHIFT = 100;
    /**
     * The measurement begins when the leaders have stayed the same for this long. Five seconds after a start, nodes
     * still transfer leaderships to the preferred leaders.
     */
    private static final long QUIET_NANOS = 8_000_000_000L;
    /** If other programs use the processors, the cluster may not come to rest. Then the measurement begins anyway. */
    private static final long QUIET_LIMIT_NANOS = 60_000_000_000L;

    /** Starts nodes of the present build. */
    static final String PROGRAM = "bin/ringleader";

    private final int nodes;
    private final String shape;
    private final String settings;
    private final boolean atLeader;
    private final String program;
    /** Flags for the Java of each node. */
    private String javaOptions = "";
    /** Is added to all ports, so that two builds can run at the same time. */
    private int portShift;

    Ringleader(int nodes) {
        this(nodes, "");
    }

    private Ringleader(int nodes, String shape, String settings, boolean atLeader, String build, String program) {
        super(shape + build, Protocol.MEMCACHED);
        this.nodes = nodes;
        this.shape = shape;
        this.settings = settings;
        this.atLeader = atLeader;
        this.program = program;
    }

    /**
     * The same cluster, whose nodes run a certain build.
     *
     * @param build a name for the build
     * @param startedBy the script that starts the build
     */
    Ringleader of(String build, String startedBy) {
        Ringleader made = new Ringleader(nodes, shape, settings, atLeader, ", " + build, startedBy);
        made.portShift = startedBy.equals(PROGRAM) ? 0 : OTHER_BUILD_PORT_SHIFT;
        return made;
    }

    /** Nodes whose heaps have at most this size. */
    static Ringleader withHeap(int nodes, int heapMiB) {
        Ringleader made = new Ringleader(nodes);
        made.javaOptions = "-Xmx" + heapMiB + "m";
        return made;
    }

    /**
     * All clients use the node that leads, as clients of Redis use the primary. On one machine, a single node leads all
     * partitions.
     */
    static Ringleader withClientsAtLeader(int nodes) {
        return new Ringleader(nodes, "Ringleader R=" + nodes + ", clients at the leader", "", true, "", PROGRAM);
    }

    /** @param settings more lines for the configuration, before the nodes */
    Ringleader(int nodes, String settings) {
        this(nodes, "Ringleader R=" + nodes, settings, false, "", PROGRAM);
    }

    @Override
    String shape() {
        return shape;
    }

    @Override
    boolean hasOnlyWrites() {
        return atLeader;
    }

    @Override
    String promise() {
        return nodes == 1 ? "on its disk" : "on the disks of a majority of " + nodes + " nodes; reads are linearizable";
    }

    @Override
    String version() {
        return firstLine(output(program, "version"));
    }

    @Override
    void start(Path directory) throws IOException {
        StringBuilder text = new StringBuilder("[cluster]\nname = \"bench\"\nreplicas = " + nodes + "\n" + settings);
        for (int id = 1; id <= nodes; id++) {
            text.append("""
                    [[node]]
                    id = %d
                    client = "127.0.0.1:%d"
                    peer = "127.0.0.1:%d"
                    data = "node%d"
                    """.formatted(id, CLIENT_PORT + portShift + id, PEER_PORT + portShift + id, id));
            servers.add(local(CLIENT_PORT + portShift + id));
        }
        Files.writeString(directory.resolve("cluster.toml"), text);
        launchNodes(directory);
        List<Integer> leaders = awaitRest();
        if (atLeader) {
            if (leaders.size() != 1) {
                throw new IOException("The nodes " + leaders + " lead partitions, but it should be one node.");
            }
            servers.retainAll(List.of(local(CLIENT_PORT + portShift + leaders.get(0))));
        }
    }

    /** Starts the processes that {@link #start} has configured. */
    void launchNodes(Path directory) throws IOException {
        for (int id = 1; id <= nodes; id++) {
            launchNode(directory, id);
        }
    }

    void launchNode(Path directory, int id) throws IOException {
        List<String> command = new ArrayList<>(
                javaOptions.isEmpty() ? List.of() : List.of("env", "RINGLEADER_JAVA_OPTS=" + javaOptions));
        command.addAll(List.of(
                program,
                "serve",
                "--config",
                directory.resolve("cluster.toml").toString(),
                "--node",
                Integer.toString(id)));
        launch(directory.resolve("node" + id + ".log"), command.toArray(String[]::new));
    }

    /** On one machine, a single node leads all partitions. */
    @Override
    public int leader() throws IOException {
        return awaitRest().get(0) - 1;
    }

    @Override
    public boolean write(InetSocketAddress server) throws IOException {
        return ask(server, "set x 0 0 1\r\nx", "").contains("STORED");
    }

    /** The sum for all nodes since their start, from {@code stats transactions}. */
    long transactions(String stat) throws IOException {
        long sum = 0;
        for (InetSocketAddress server : servers) {
            for (String line : ask(server, "stats transactions", "END")) {
                sum += line.startsWith("STAT " + stat + " ") ? Long.parseLong(line.split(" ")[2]) : 0;
            }
        }
        return sum;
    }

    /** Returns the nodes that lead partitions. */
    private List<Integer> awaitRest() throws IOException {
        long begun = System.nanoTime();
        long[] since = {begun};
        List<List<String>> last = new ArrayList<>(List.of(List.of()));
        await("all partitions have leaders", () -> {
            List<String> leaders = new ArrayList<>();
            for (InetSocketAddress server : servers) {
                ask(server, "stats raft", "END").stream()
                        .filter(line -> line.contains(":leader "))
                        .forEach(leaders::add);
            }
            long now = System.nanoTime();
            if (!leaders.equals(last.get(0))) {
                last.set(0, leaders);
                since[0] = now;
            }
            boolean led = !leaders.isEmpty() && leaders.stream().noneMatch(line -> line.endsWith(" 0"));
            return led && (nodes == 1 || now - since[0] > QUIET_NANOS || now - begun > QUIET_LIMIT_NANOS);
        });
        return last.get(0).stream()
                .map(line -> Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)))
                .distinct()
                .toList();
    }
}
