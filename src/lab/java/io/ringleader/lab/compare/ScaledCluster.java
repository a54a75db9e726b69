package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchOptions.Protocol;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.ring.Layout;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** Nodes in three zones, with three replicas, for {@link ScaleOut}. Each node leads partitions. */
final class ScaledCluster extends Candidate {
    static final int REPLICAS = 3;

    /**
     * The first cluster is the reference. Separate clusters send each other nothing, so they show how much more a command
     * costs only because more processes share this machine.
     */
    static final List<ScaledCluster> ALL = List.of(
            of("3 nodes alone", 1, 3, Layout.SPREAD),
            of("2 separate clusters of 3 nodes", 2, 3, Layout.SPREAD),
            of("6 nodes spread", 1, 6, Layout.SPREAD),
            of("6 nodes in copysets", 1, 6, Layout.COPYSETS),
            of("3 separate clusters of 3 nodes", 3, 3, Layout.SPREAD),
            of("9 nodes spread", 1, 9, Layout.SPREAD),
            of("9 nodes in copysets", 1, 9, Layout.COPYSETS));

    private static final int PARTITIONS = 48;
    /**
     * The nodes have a lower priority than the load generator. Otherwise nine nodes would leave the generator too little
     * processor time: most commands would wait in the generator, and the nodes would not get their full load.
     */
    private static final String NICENESS = "15";

    private static final int CLIENT_PORT = 21_400;
    private static final int PEER_PORT = 22_400;
    private static final int PORTS_PER_PLACE = 10;

    final int clusters;
    final int nodesPerCluster;
    final Layout layout;
    private final String shape;
    private final String program;

    private ScaledCluster(String shape, String build, int clusters, int nodes, Layout layout, String program) {
        super(shape + build, Protocol.MEMCACHED);
        this.shape = shape;
        this.clusters = clusters;
        nodesPerCluster = nodes;
        this.layout = layout;
        this.program = program;
    }

    private static ScaledCluster of(String shape, int clusters, int nodes, Layout layout) {
        return new ScaledCluster(shape, "", clusters, nodes, layout, Ringleader.PROGRAM);
    }

    /** See {@link Ringleader#of}. */
    ScaledCluster of(String build, String startedBy) {
        return new ScaledCluster(shape, ", " + build, clusters, nodesPerCluster, layout, startedBy);
    }

    boolean isReference() {
        return clusters * nodesPerCluster == REPLICAS;
    }

    @Override
    String shape() {
        return shape;
    }

    @Override
    String promise() {
        return "on the disks of a majority of " + REPLICAS + " replicas";
    }

    @Override
    String version() {
        return firstLine(output(program, "version"));
    }

    @Override
    void start(Path directory) throws IOException {
        for (int cluster = 0; cluster < clusters; cluster++) {
            Path file = directory.resolve("cluster" + cluster + ".toml");
            int first = cluster * nodesPerCluster + 1;
            setup(first).write(file);
            for (int id = first; id < first + nodesPerCluster; id++) {
                servers.add(local(port(CLIENT_PORT, id)));
                launchNode(List.of("nice", "-n", NICENESS, program), "-Xmx400m", file, id);
            }
        }
        for (InetSocketAddress server : servers) {
            await("all partitions have leaders", () -> {
                List<String> lines = ask(server, "stats", "END");
                return lines.contains("STAT partitions_without_leader 0")
                        && ask(server, "set x 0 0 1\r\nx", "").contains("STORED");
            });
        }
    }

    private int port(int base, int id) {
        return base + place * PORTS_PER_PLACE + id;
    }

    private ClusterSetup setup(int firstId) {
        ClusterSetup setup = new ClusterSetup(Ringleader.USUAL).with("cluster.partitions", PARTITIONS);
        if (layout != Layout.SPREAD) {
            setup.with("ring.placement", '"' + layout.word() + '"');
        }
        for (int id = firstId; id < firstId + nodesPerCluster; id++) {
            setup.node(id, local(port(CLIENT_PORT, id)), local(port(PEER_PORT, id)), Path.of("node" + id))
                    .and("zone", "zone" + id % REPLICAS);
        }
        return setup;
    }

    /** Returns the sum of a value of {@code stats} over all nodes; NaN if the build does not have this value. */
    double sum(String stat) throws IOException {
        return sums(List.of(stat)).getOrDefault(stat, Double.NaN);
    }
}
