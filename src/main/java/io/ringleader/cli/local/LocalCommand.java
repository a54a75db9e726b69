package io.ringleader.cli.local;

import io.ringleader.cli.client.Leaders;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.serve.OrderOption;
import io.ringleader.config.ClusterConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringleader local}: runs a whole cluster on this machine until Ctrl-C, with one process per node. */
@Command(
        name = "local",
        description = {
            "Runs a cluster on this machine, one process per node, until Ctrl-C.",
            "The first run writes cluster.toml into the data directory. Later runs use this file and the data again.",
            "If you give another number of nodes, replicas or zones, the cluster moves its replicas while it serves clients."
        },
        mixinStandardHelpOptions = true)
public final class LocalCommand implements Callable<Integer> {
    private static final int TIMEOUT_MILLIS = 2_000;

    @Option(names = "--nodes", paramLabel = "N", description = "How many nodes (3).")
    private Integer nodes;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            defaultValue = "data",
            description = "Where the configuration and the data are kept (${DEFAULT-VALUE}).")
    private Path data;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Client port of the first node (11211). Each further node has the next port."
                    + " Peer ports are 1000 higher, HTTP ports 2000.")
    private Integer basePort;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description =
                    "How many partitions (" + ClusterConfig.DEFAULT_PARTITIONS + "). Only the first run chooses them.")
    private Integer partitions;

    @Option(
            names = "--partition-keys",
            description = "Keys with the same text in braces, such as cart:{17} and name:{17}, share a partition;"
                    + " only the first run chooses this.")
    private boolean hasPartitionKeys;

    @Option(names = "--replicas", paramLabel = "N", description = "Copies of each partition (3, or one per node).")
    private Integer replicas;

    @Option(
            names = "--zones",
            paramLabel = "N",
            description =
                    "Number of zones among which the nodes are divided (none). Replicas of a partition are in different zones.")
    private Integer zones;

    @Option(
            names = "--restart",
            description = "Start a node again when it dies, but not after code 3: a broken disk or a bug.")
    private boolean restart;

    @Option(
            names = "--proxy",
            description = "Also run a proxy, at the base port plus 3000. Its clients stay connected when a node dies.")
    private boolean hasProxy;

    @Mixin
    OrderOption order;

    @Option(
            names = "--quiet",
            description = "Write the logs to files in DIR/logs. Print only the banner, failures of the start,"
                    + " and a line when a node or the proxy stops or returns.")
    private boolean isQuiet;

    @Override
    public Integer call() throws InterruptedException {
        LocalCluster.Flags flags =
                new LocalCluster.Flags(nodes, basePort, partitions, replicas, zones, hasPartitionKeys);
        LocalCluster cluster = LocalCluster.of(data, flags);
        cluster.requireFreePorts();
        cluster.save();
        boolean terminal = System.console() != null && System.getenv("NO_COLOR") == null;
        MergedLog log =
                new MergedLog(System.out, terminal, isQuiet ? Optional.of(LogFiles.in(data)) : Optional.empty());
        Supervisor.Timing timing =
                Supervisor.Timing.usual(cluster.config().timeouts().stopMillis());
        Optional<LocalProxy> proxy = hasProxy
                ? Optional.of(new LocalProxy(cluster.config(), order.arguments(), log, timing))
                : Optional.empty();
        String[] options = Stream.concat(
                        hasProxy ? Stream.of("--allow-proxies") : Stream.empty(), order.arguments().stream())
                .toArray(String[]::new);
        Supervisor supervisor = new Supervisor(
                cluster.nodes(),
                node -> NodeCommand.of(cluster.fileOf(node), cluster.share(), node.id(), options),
                node -> NodeCommand.byHand(cluster.fileOf(node), cluster.share(), node.id(), options),
                log,
                restart,
                timing,
                started -> finishStart(cluster, started, proxy)
                        .map(banner -> isQuiet ? banner.quiet(log.directory()) : banner.usual()));
        if (cluster.isChanging()) {
            Thread.ofPlatform().daemon().name("change").start(new LocalChange(cluster, supervisor, log)::run);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopAtExit(supervisor, proxy), "stop"));
        return supervisor.run() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /**
     * Takes the last steps of the start, and returns the banner when all are done. The proxy starts only when the nodes serve,
     * because it would otherwise fill the log with warnings.
     */
    private Optional<LocalBanner> finishStart(
            LocalCluster cluster, List<SupervisedNode> started, Optional<LocalProxy> proxy) {
        if (!serves(cluster, started)) {
            return Optional.empty();
        }
        proxy.ifPresent(LocalProxy::start);
        Optional<LocalBanner.Row> proxyRow = proxy.flatMap(LocalProxy::bannerRow);
        if (proxy.isPresent() && proxyRow.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new LocalBanner(started.stream().map(LocalBanner.Row::ofNode).toList(), proxyRow, data));
    }

    /** Stops all processes. Called when the virtual machine stops, for example because of Ctrl-C or SIGTERM. */
    private static void stopAtExit(Supervisor supervisor, Optional<LocalProxy> proxy) {
        boolean wasFinished = supervisor.isFinished();
        supervisor.stop();
        proxy.ifPresent(LocalProxy::stop);
        if (wasFinished) {
            return;
        }
        try {
            supervisor.awaitFinished();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        System.out.flush();
        // Exit with code 0, because a stop is the normal end of this command. Otherwise the exit code would contain the
        // number of the signal, which looks like a failure.
        Runtime.getRuntime().halt(ExitCode.OK);
    }

    /**
     * Whether each node with replicas serves clients, and each partition has a leader. If a node has died, some
     * partitions may never get a leader, so then this method does not wait for them.
     */
    private static boolean serves(LocalCluster cluster, List<SupervisedNode> nodes) {
        List<NodeTarget> running = nodes.stream()
                .filter(SupervisedNode::isRunning)
                .map(node -> new NodeTarget(node.config.id(), node.toString(), node.address()))
                .toList();
        List<NodeReport> reports;
        try {
            reports = NodeTarget.ask(running, NodeTarget.login(cluster.config()), TIMEOUT_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
        int partitions = cluster.config().partitions();
        Leaders leaders = new Leaders(reports);
        long led = IntStream.range(0, partitions)
                .filter(partition -> leaders.of(partition).report().isPresent())
                .count();
        return led >= (running.size() < nodes.size() ? 1 : partitions)
                && reports.stream()
                        .allMatch(report -> report.isUp()
                                && (!report.general().sendsClientsAway()
                                        || IntStream.range(0, partitions).noneMatch(report::hasReplica)));
    }
}
