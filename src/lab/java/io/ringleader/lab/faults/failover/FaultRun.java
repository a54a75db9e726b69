package io.ringleader.lab.faults.failover;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import io.ringleader.lab.faults.namespaces.NamespaceNode;
import io.ringleader.lab.faults.namespaces.Proxies;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Runs clients of all nodes, or of all proxies, during a {@link Scenario}, and reports the effects on them. */
final class FaultRun {
    static final int CLIENTS_PER_NODE = 6;
    /**
     * The time that Java needs to compile the code of a new cluster. Without this pause, the run without a fault would
     * show long waits, and so would make the goals of the other runs too easy.
     */
    private static final Duration FIRST_WARM_UP = Duration.ofSeconds(40);

    private static final Duration WARM_UP = Duration.ofSeconds(3);
    private static final Duration BEFORE = Duration.ofSeconds(3);
    private static final Duration AFTERWARDS = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofSeconds(8);
    private static final int FILL_BYTES = 10_000;
    private static final int FILL_PER_MIB = (1 << 20) / FILL_BYTES;
    private static final long JOIN_MILLIS = 30_000;

    private final Scenario scenario;
    private final NamespaceCluster cluster;
    private final Proxies proxies;
    private final Duration hold;
    private final Ledger ledger;
    private final List<FaultClient> clients = new ArrayList<>();

    /** @param number different for each run on one cluster, so that the keys differ */
    FaultRun(int number, Scenario scenario, NamespaceCluster cluster, Proxies proxies, Duration hold) {
        this.scenario = scenario;
        this.cluster = cluster;
        this.proxies = proxies;
        this.hold = hold;
        ledger = new Ledger("run" + number + "-");
    }

    Noticed run(boolean isNewCluster) throws IOException, InterruptedException {
        if (scenario.members() < scenario.nodes()) {
            Set<Integer> members = Set.copyOf(cluster.ids().subList(0, scenario.members()));
            cluster.changeRing(members, scenario.replicas());
        }
        try (SocketClient client = new SocketClient(cluster.node(1).clientAddress(), PATIENCE)) {
            ledger.begin(client);
            fill(client);
        }
        List<Thread> threads = start();
        Stage stage = new Stage(cluster, hold);
        long fromNanos;
        long stoppedNanos;
        double rateShare;
        try {
            warmUp(isNewCluster ? FIRST_WARM_UP : WARM_UP);
            Stage.pause(BEFORE);
            fromNanos = System.nanoTime();
            scenario.course().run(stage);
            double rateBefore = rate(stage, fromNanos - BEFORE.toNanos(), fromNanos);
            if (rateBefore == 0) {
                throw new IllegalStateException(
                        "No client succeeded before the fault, so there is no rate to compare with.");
            }
            rateShare = rate(stage, fromNanos, System.nanoTime()) / rateBefore;
            Stage.pause(AFTERWARDS);
        } finally {
            cluster.healAll();
            stoppedNanos = System.nanoTime();
            clients.forEach(FaultClient::stop);
            for (Thread thread : threads) {
                thread.join(JOIN_MILLIS);
            }
        }
        try (SocketClient client = new SocketClient(cluster.node(1).clientAddress(), PATIENCE)) {
            return noticed(stage, fromNanos, stoppedNanos, rateShare, ledger.judge(client, clients));
        }
    }

    /**
     * Asks the nodes for their state once a second, as the stage does just before a fault. Otherwise the nodes would
     * compile the code for this question during the fault, and the compilers would delay the election.
     */
    private void warmUp(Duration time) throws IOException {
        for (long second = 0; second < time.toSeconds(); second++) {
            cluster.standings();
            Stage.pause(Duration.ofSeconds(1));
        }
    }

    /** Successes per nanosecond of all clients whose nodes had to serve all the time. */
    private double rate(Stage stage, long fromNanos, long toNanos) {
        long done = clients.stream()
                .filter(client -> isCounted(excuses(stage), client.node()))
                .flatMap(client -> client.samples().endedBetween(fromNanos, toNanos).stream())
                .filter(sample -> sample.outcome() == Outcome.DONE)
                .count();
        return (double) done / (toNanos - fromNanos);
    }

    private void fill(SocketClient client) throws IOException {
        String value = "f".repeat(FILL_BYTES);
        for (int i = 0; i < scenario.fillMiB(); i++) {
            for (int j = 0; j < FILL_PER_MIB; j++) {
                client.send("set fill" + i + "-" + j + " 0 0 " + FILL_BYTES + "\r\n" + value + "\r\n");
            }
            for (int j = 0; j < FILL_PER_MIB; j++) {
                String answer = client.line();
                if (!answer.equals("STORED")) {
                    throw new IOException("The cluster cannot be filled: " + answer);
                }
            }
        }
    }

    private List<Thread> start() {
        List<Thread> threads = new ArrayList<>();
        for (NamespaceNode node : cluster.nodes()) {
            for (int i = 0; i < CLIENTS_PER_NODE; i++) {
                FaultClient client = new FaultClient(clients.size(), node.id(), () -> proxies.addressFor(node), ledger);
                clients.add(client);
                threads.add(Thread.ofPlatform()
                        .daemon()
                        .name("client-" + client.number())
                        .start(client::run));
            }
        }
        return threads;
    }

    private Noticed noticed(Stage stage, long fromNanos, long stoppedNanos, double rateShare, Ledger.Verdict verdict) {
        List<Long> gaps = new ArrayList<>();
        List<Long> latencies = new ArrayList<>();
        Map<Outcome, Integer> errors = new TreeMap<>();
        for (FaultClient client : clients) {
            long gap = -1;
            for (long[] span : spans(excuses(stage), client.node(), fromNanos, stoppedNanos)) {
                gap = Math.max(gap, client.samples().longestGapNanos(span[0], span[1]));
            }
            // commands that were under way when the clients stopped also count
            for (long[] span : spans(excuses(stage), client.node(), fromNanos, System.nanoTime())) {
                for (Samples.Sample sample : client.samples().between(span[0], span[1])) {
                    latencies.add(sample.nanos());
                    if (sample.outcome() != Outcome.DONE) {
                        errors.merge(sample.outcome(), 1, Integer::sum);
                    }
                }
            }
            // clients of an excused node may wait for long, so their waits do not count
            if (isCounted(excuses(stage), client.node())) {
                gaps.add(gap);
            }
        }
        return new Noticed(scenario, millis(gaps), millis(latencies), rateShare, errors, verdict, stage.growth());
    }

    /** A proxy must serve even while a node fails. So behind proxies, all clients count all the time. */
    private List<Stage.Excuse> excuses(Stage stage) {
        return scenario.proxiedReads().isPresent() ? List.of() : stage.excuses();
    }

    /**
     * Whether the clients of this node count. They do not count if the node was excused at some time. But if each node
     * was excused, one after the other, all clients count.
     */
    private boolean isCounted(List<Stage.Excuse> excuses, int node) {
        long excused = excuses.stream().map(Stage.Excuse::node).distinct().count();
        return excused == cluster.ids().size() || excuses.stream().noneMatch(excuse -> excuse.node() == node);
    }

    /** The times in which the node had to serve. */
    private static List<long[]> spans(List<Stage.Excuse> excuses, int node, long fromNanos, long toNanos) {
        List<long[]> spans = new ArrayList<>();
        long startNanos = fromNanos;
        for (Stage.Excuse excuse : excuses) {
            if (excuse.node() == node) {
                spans.add(new long[] {startNanos, excuse.fromNanos()});
                startNanos = excuse.toNanos();
            }
        }
        spans.add(new long[] {startNanos, toNanos});
        return spans;
    }

    private static double[] millis(List<Long> nanos) {
        long[] values = nanos.stream().mapToLong(Long::longValue).toArray();
        return new double[] {
            Samples.percentile(values, 0.5) / 1e6,
            Samples.percentile(values, 0.99) / 1e6,
            Samples.percentile(values, 1) / 1e6,
            values.length
        };
    }
}
