package io.ringleader.lab.compare;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.bench.BenchOptions.Protocol;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.lab.common.SocketClient;
import io.ringleader.net.peer.ClusterVersion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Three nodes at three addresses, so that their leaders are spread. The links between the nodes may be delayed. */
class ZonedCluster extends Candidate {
    static final int NODES = 3;
    static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final int FIRST_PORT = 21_500;
    private static final int PORTS_PER_CLUSTER = 10;

    private final ReadPolicy.Mode reads;
    final String program;

    ZonedCluster(ReadPolicy.Mode reads) {
        this(reads.word(), reads, Ringleader.PROGRAM);
    }

    /** @param name the cluster has one partition if this name ends with {@link #ONE_PARTITION} */
    ZonedCluster(String name, ReadPolicy.Mode reads, String program) {
        super(name, Protocol.MEMCACHED);
        this.reads = reads;
        this.program = program;
    }

    boolean hasReadLeases() {
        return reads == ReadPolicy.Mode.LOCAL;
    }

    @Override
    String promise() {
        return "on 2 of 3 disks";
    }

    @Override
    String version() {
        return firstLine(output(program, "version"));
    }

    ClusterSetup newSetup() {
        return new ClusterSetup(Ringleader.USUAL)
                .with("cluster.reads", '"' + reads.word() + '"')
                .with("cluster.partitions", partitions());
    }

    private int partitions() {
        return hasOnePartition() ? 1 : ClusterConfig.DEFAULT_PARTITIONS;
    }

    /** A node without a zone is a zone of its own, so only proxies need the names. */
    Optional<String> zoneOf(int node) {
        return Optional.empty();
    }

    @Override
    void start(Path directory) throws IOException {
        int clientPort = FIRST_PORT + PORTS_PER_CLUSTER * place;
        ClusterSetup setup = newSetup();
        for (int id = 1; id <= NODES; id++) {
            InetSocketAddress peer = local(id, clientPort + 1);
            setup.node(id, local(id, clientPort), delays.fromAfar(peer), Path.of("node" + id))
                    .and("peer_listen", peer);
            zoneOf(id).ifPresent(zone -> setup.and("zone", zone));
            servers.add(local(id, clientPort));
        }
        Path file = setup.write(directory.resolve("cluster.toml"));
        for (int id = 1; id <= NODES; id++) {
            launchNode(List.of(program), "", file, id);
        }
        awaitLeaders();
    }

    /** Waits until each node leads its share of the partitions. */
    private void awaitLeaders() throws IOException {
        await("the leaders are spread", () -> {
            int all = 0;
            int most = 0;
            for (InetSocketAddress server : servers) {
                int led = Collections.frequency(stats(server, "raft").values(), "leader");
                all += led;
                most = Math.max(most, led);
            }
            return all == partitions() && most <= all / NODES + 1;
        });
    }

    /** Returns the place among the servers of the node that leads most partitions. */
    int busiestLeaderIndex() throws IOException {
        List<Integer> led = new ArrayList<>();
        for (InetSocketAddress server : servers) {
            led.add(Collections.frequency(stats(server, "raft").values(), "leader"));
        }
        return led.indexOf(Collections.max(led));
    }

    /** Waits until all nodes use the newest version of their protocol. */
    void awaitNewestVersion() throws IOException {
        String newest = Integer.toString(ClusterVersion.NEWEST);
        for (int id = 1; id <= NODES; id++) {
            InetSocketAddress node = local(id, FIRST_PORT + PORTS_PER_CLUSTER * place);
            await(
                    node + " uses version " + newest,
                    () -> newest.equals(stats(node, "settings").get("cluster_version")));
        }
    }

    /** Kills the node with the highest id. Only with delayed links. */
    void killNode() throws IOException, InterruptedException {
        delays.refuseLast();
        killLast();
    }

    /** Returns the sum of a value of {@code stats} for all nodes. */
    long sum(String name) throws IOException {
        long sum = 0;
        for (InetSocketAddress server : servers) {
            sum += Long.parseLong(stats(server, "").get(name));
        }
        return sum;
    }

    static Map<String, String> stats(InetSocketAddress server, String argument) throws IOException {
        try (SocketClient client = new SocketClient(server, PATIENCE)) {
            return client.stats(argument);
        }
    }
}
