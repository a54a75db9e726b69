package io.ringleader.lab.compare;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ReadPolicy.Mode;
import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.compare.Figures.Row;
import io.ringleader.ring.Ring;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures the values {@code index} and {@code local} of {@code cluster.reads} beside a memcached on the machine of the
 * clients. The systems get each load in turn. These rows have a table of their own.
 */
final class ReadModes {
    private static final String ZONES = "reads, 1 ms each way: ";
    private static final Row GET = new Row(ZONES + "get of 1 client, p50", "us", false);
    private static final Row SET = new Row(ZONES + "set of 1 client, p50", "us", false);
    private static final Row LOCAL = new Row(ZONES + "gets without a message, 9:1, items expire", "%", true);
    private static final Row HOLDER_DIES = new Row(ZONES + "longest set after a follower is killed", "ms", false);
    private static final Row LEADER_DIES = new Row(ZONES + "longest set after the leader is killed", "ms", false);
    private static final Row RATE = new Row("reads, loopback: 50 clients, 9:1", "per second", true);
    private static final List<Row> DELAYED = List.of(GET, SET, LOCAL, HOLDER_DIES, LEADER_DIES);

    static final List<Row> ROWS = List.of(GET, SET, LOCAL, HOLDER_DIES, LEADER_DIES, RATE);

    private static final String INDEX_OF_ONE = Mode.INDEX.word() + Candidate.ONE_PARTITION;
    private static final String LOCAL_OF_ONE = Mode.LOCAL.word() + Candidate.ONE_PARTITION;

    private static final long DELAY_NANOS = 1_000_000;
    private static final int MEMCACHED_PORT = 21_499;
    private static final int CLIENTS = 50;
    private static final double GET_RATIO = 0.9;
    /** So few that many gets find an item, although each item lives for a second or two. */
    private static final int EXPIRING_KEYS = 2_000;

    private static final int EXPIRING_CLIENTS_PER_NODE = 2;
    /** Enough keys for all partitions. */
    private static final String[] SOME_KEYS =
            IntStream.range(0, 200).mapToObj(i -> "some" + i).toArray(String[]::new);

    private final Figures figures = new Figures();
    private final List<Row> rows;
    private final int rounds;
    private final double seconds;
    private final Turns turns;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** @param selected the rows that the user wants, of which this class measures its own */
    ReadModes(List<Row> selected, int rounds, double seconds, Turns turns) {
        this.rows = ROWS.stream().filter(selected::contains).toList();
        this.rounds = rounds;
        this.seconds = seconds;
        this.turns = turns;
    }

    /** Measures the rows, prints their table, and writes it to a file. */
    void run() throws IOException, InterruptedException {
        try {
            if (!Collections.disjoint(rows, DELAYED)) {
                measure(DELAY_NANOS);
            }
            if (rows.contains(RATE)) {
                measure(0);
            }
        } catch (BenchException | ExecutionException e) {
            throw new IOException("The rows of reads could not be measured: " + e.getMessage(), e);
        } finally {
            threads.shutdownNow();
        }
        turns.report("reads.md", table());
    }

    private String table() {
        List<Table.Column> columns = new ArrayList<>();
        columns.add(new Table.Column("what", false, row -> row.title() + ", " + row.unit()));
        for (String system : List.of(Mode.INDEX.word(), Mode.LOCAL.word(), INDEX_OF_ONE, LOCAL_OF_ONE, "memcached")) {
            columns.add(new Table.Column(system, true, row -> figures.cell(row, system)));
        }
        for (String other : List.of(Mode.INDEX.word(), "memcached")) {
            columns.add(new Table.Column(
                    "times better than " + other, true, row -> figures.better(row, Mode.LOCAL.word(), other)));
        }
        return Table.render(rows, columns);
    }

    private void measure(long delayNanos) throws IOException, InterruptedException, BenchException, ExecutionException {
        List<ZonedCluster> clusters = List.of(new ZonedCluster(Mode.INDEX), new ZonedCluster(Mode.LOCAL));
        List<Candidate> systems = new ArrayList<>(clusters);
        // These clusters get no kill, because its two rows need partitions with different leaders.
        systems.add(new ZonedCluster(INDEX_OF_ONE, Mode.INDEX, Ringleader.PROGRAM));
        systems.add(new ZonedCluster(LOCAL_OF_ONE, Mode.LOCAL, Ringleader.PROGRAM));
        systems.forEach(cluster -> cluster.delay(delayNanos, 0));
        systems.add(Memcached.atPort(MEMCACHED_PORT));
        systems.removeIf(system -> system.version() == null);
        try {
            for (Candidate system : systems) {
                turns.start(system);
                load(system.storing(Load.KEYS, Load.VALUE_BYTES, true));
                // with one client, Java compiles other code
                turns.warmUp(
                        system,
                        delayNanos > 0 ? List.of(CLIENTS, CLIENTS, 1) : List.of(CLIENTS),
                        clients -> load(options(system, system.servers, clients, GET_RATIO)
                                .seconds(0, 1)
                                .build()));
            }
            for (int round = 1; round <= rounds; round++) {
                for (Candidate system : Turns.order(systems, round)) {
                    turns.giveTo(system);
                    measureRound(system, round, delayNanos > 0);
                }
            }
            if (delayNanos > 0 && (rows.contains(HOLDER_DIES) || rows.contains(LEADER_DIES))) {
                for (ZonedCluster cluster : clusters) {
                    turns.giveTo(cluster);
                    measureKill(cluster);
                }
            }
        } finally {
            turns.stop(systems);
        }
    }

    private void measureRound(Candidate system, int round, boolean isDelayed)
            throws IOException, InterruptedException, BenchException, ExecutionException {
        if (!isDelayed) {
            BenchResult result = measured(system, options(system, system.servers, CLIENTS, GET_RATIO));
            add(RATE, system, round, result.perSecond());
            return;
        }
        List<InetSocketAddress> first = system.servers.subList(0, 1);
        if (rows.contains(GET)) {
            add(
                    GET,
                    system,
                    round,
                    measured(system, options(system, first, 1, 1)).gets().p50Nanos() / 1e3);
        }
        if (rows.contains(SET) && system instanceof ZonedCluster cluster) {
            Future<?> readers = readEverywhere(cluster);
            add(
                    SET,
                    system,
                    round,
                    measured(system, options(system, first, 1, 0)).sets().p50Nanos() / 1e3);
            readers.cancel(true);
        }
        if (rows.contains(LOCAL) && system instanceof ZonedCluster cluster && cluster.hasReadLeases()) {
            add(LOCAL, system, round, localPercent(cluster));
        }
    }

    private BenchResult measured(Candidate system, BenchOptions.Builder options)
            throws IOException, InterruptedException, BenchException {
        return turns.measure(system, () -> load(options.build()));
    }

    private void add(Row row, Candidate system, int round, double figure) {
        Rounds.say(system.name + ": " + row.title() + ": " + Figures.number(figure) + " " + row.unit());
        figures.add(row, system.name, round, figure);
    }

    private BenchOptions.Builder options(Candidate system, List<InetSocketAddress> servers, int clients, double gets) {
        return new BenchOptions.Builder(system.protocol, servers)
                .connections(clients, 1)
                .keys(Load.KEYS)
                .valueBytes(Load.VALUE_BYTES, Load.VALUE_BYTES)
                .getRatio(gets)
                .seconds(0.5, seconds);
    }

    static BenchResult load(BenchOptions options) throws BenchException, InterruptedException, IOException {
        return load(options, new LoadGenerator.Observer() {});
    }

    static BenchResult load(BenchOptions options, LoadGenerator.Observer observer)
            throws BenchException, InterruptedException, IOException {
        BenchResult result = new LoadGenerator(options, observer).run();
        if (result.errors() > 0) {
            throw new IOException(result.errors() + " commands have failed, such as " + result.texts());
        }
        return result;
    }

    /** Reads from all partitions at all nodes once a second, so that every replica holds a read lease. */
    private Future<?> readEverywhere(ZonedCluster cluster) {
        List<InetSocketAddress> servers = List.copyOf(cluster.servers);
        return threads.submit(() -> {
            while (true) {
                for (InetSocketAddress server : servers) {
                    try (SocketClient client = new SocketClient(server, ZonedCluster.PATIENCE)) {
                        client.getAll(SOME_KEYS);
                    }
                }
                TimeUnit.SECONDS.sleep(1);
            }
        });
    }

    /** Returns how many percent of the gets need no message, while clients at all nodes set items that soon expire. */
    private double localPercent(ZonedCluster cluster) throws IOException, InterruptedException, ExecutionException {
        useExpiringItems(cluster, 2);
        long local = cluster.sum("reads_local");
        long all = cluster.sum("reads_answered");
        useExpiringItems(cluster, seconds);
        return 100.0 * (cluster.sum("reads_local") - local) / (cluster.sum("reads_answered") - all);
    }

    private void useExpiringItems(ZonedCluster cluster, double forSeconds)
            throws InterruptedException, ExecutionException {
        long endNanos = System.nanoTime() + (long) (forSeconds * 1e9);
        String value = " " + Load.VALUE_BYTES + "\r\n" + "v".repeat(Load.VALUE_BYTES);
        List<Callable<Void>> clients = new ArrayList<>();
        for (int i = 0; i < EXPIRING_CLIENTS_PER_NODE * ZonedCluster.NODES; i++) {
            InetSocketAddress server = cluster.servers.get(i % ZonedCluster.NODES);
            clients.add(() -> {
                Random random = new Random();
                try (SocketClient client = new SocketClient(server, ZonedCluster.PATIENCE)) {
                    while (endNanos - System.nanoTime() > 0) {
                        String key = "brief" + random.nextInt(EXPIRING_KEYS);
                        if (random.nextDouble() < GET_RATIO) {
                            client.get(key);
                        } else {
                            requireStored(client.command("set " + key + " 0 " + (1 + random.nextInt(2)) + value));
                        }
                    }
                }
                return null;
            });
        }
        for (Future<Void> client : threads.invokeAll(clients)) {
            client.get();
        }
    }

    private static void requireStored(String answer) throws IOException {
        if (!answer.equals("STORED")) {
            throw new IOException("A set was answered with " + answer);
        }
    }

    /** Kills node 3, while two clients of node 1 write to a partition that node 1 leads, and to one that node 3 leads. */
    private void measureKill(ZonedCluster cluster) throws IOException, InterruptedException, ExecutionException {
        InetSocketAddress server = cluster.servers.get(0);
        Map<String, String> raft = ZonedCluster.stats(server, "raft");
        Future<?> readers = readEverywhere(cluster);
        Future<Double> atFollower = threads.submit(() -> longestSetMillis(server, keyLedBy(1, raft)));
        Future<Double> atLeader = threads.submit(() -> longestSetMillis(server, keyLedBy(ZonedCluster.NODES, raft)));
        TimeUnit.MILLISECONDS.sleep(900);
        readers.cancel(true);
        cluster.killNode();
        add(HOLDER_DIES, cluster, 1, atFollower.get());
        add(LEADER_DIES, cluster, 1, atLeader.get());
    }

    private static String keyLedBy(int node, Map<String, String> raft) throws IOException {
        Ring ring = Ring.build(List.of(node), ClusterConfig.DEFAULT_PARTITIONS, 1, 1, 1); // only to hash keys
        for (String key : SOME_KEYS) {
            byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
            int partition = ring.partitionOf(bytes, 0, bytes.length);
            if (raft.get(partition + ":leader").equals(Integer.toString(node))) {
                return key;
            }
        }
        throw new IOException("Node " + node + " leads no partition.");
    }

    private static double longestSetMillis(InetSocketAddress server, String key) throws IOException {
        long longestNanos = 0;
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        try (SocketClient client = new SocketClient(server, ZonedCluster.PATIENCE)) {
            for (long beganNanos = System.nanoTime(); endNanos - beganNanos > 0; beganNanos = System.nanoTime()) {
                requireStored(client.set(key, "v"));
                longestNanos = Math.max(longestNanos, System.nanoTime() - beganNanos);
            }
        }
        return longestNanos / 1e6;
    }
}
