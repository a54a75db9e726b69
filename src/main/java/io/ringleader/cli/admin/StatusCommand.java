package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodePoll;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.client.Outside;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.PlainWriter;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.cli.common.Version;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.http.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code ringleader status}: asks all nodes at once for their state and shows it. */
@Command(
        name = "status",
        description = {
            "Shows which nodes are up, which node leads each partition, and which replicas lag behind.",
            "Exit code: 0 if all nodes are up with working disks and all partitions can be read and written, otherwise 1.",
            "It is also 1 if FILE describes another ring than the ring in force, unless FILE has a lower version.",
            "After a recovery, it is 1 while former members run as another cluster and reach this cluster."
        },
        mixinStandardHelpOptions = true)
public final class StatusCommand extends Subcommand {
    private static final long WATCH_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 50;

    @Option(names = "--config", paramLabel = "FILE", description = "The cluster's configuration file.")
    private Path file;

    @Option(
            names = "--node",
            paramLabel = "HOST:PORT",
            description = "Client address of a node, instead of --config. Repeat it for each node.")
    private List<String> addresses = new ArrayList<>();

    @Option(names = "--partition", paramLabel = "N", description = "Show only this partition in the table.")
    private Integer partition;

    @Option(
            names = "--timeout",
            paramLabel = "MILLIS",
            defaultValue = "1000",
            description =
                    "How long to wait for a node, for an election, or for replicas to get in step (${DEFAULT-VALUE}).")
    private int timeoutMillis;

    @Option(names = "--json", description = "Write one line of JSON instead.")
    private boolean json;

    @Option(names = "--watch", description = "Ask again every second, until Ctrl-C.")
    private boolean watch;

    @Option(
            names = "--upgrade",
            description = "Also say whether the next node may be upgraded now to the release of this program."
                    + " If not, the exit code is 1.")
    private boolean upgrade;

    /** The nodes to ask. Without a configuration file, {@code ring} and {@code login} are empty. */
    private record Question(
            String heading,
            List<NodeTarget> targets,
            Optional<RingRecord> ring,
            Optional<String> login,
            long movesFrom) {}

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        if ((file == null) == addresses.isEmpty()) {
            throw wrongArguments("Give either --config or --node.");
        }
        if (upgrade && (file == null || json)) {
            throw wrongArguments("--upgrade needs --config, and does not work with --json.");
        }
        if (timeoutMillis < 1) {
            throw wrongArguments("--timeout is " + timeoutMillis + " but must be positive.");
        }
        Question question = question();
        boolean isWell = show(question);
        while (watch) {
            Thread.sleep(WATCH_MILLIS);
            isWell = show(question);
        }
        return isWell ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private Question question() throws ConfigException {
        if (file == null) {
            return new Question(
                    "",
                    addresses.stream()
                            .map(address -> new NodeTarget(0, address, parse(address)))
                            .toList(),
                    Optional.empty(),
                    Optional.empty(),
                    0);
        }
        ClusterConfig config = ConfigFile.load(file);
        return new Question(
                "Cluster " + config.name() + ":\n",
                NodeTarget.of(config),
                Optional.of(config.ringRecord()),
                NodeTarget.login(config),
                config.get(Schema.MOVES_FROM));
    }

    /** During a move, a node that does not answer at its new address may still have its address in the ring. */
    private List<NodeReport> askCluster(Question question) throws InterruptedException {
        List<NodeReport> nodes = NodeTarget.askCluster(question.targets(), question.login(), timeoutMillis);
        List<NodeTarget> unmoved = NodeReport.ringOf(nodes).stream()
                .filter(ring -> ring.version() == question.movesFrom())
                .flatMap(ring -> NodeTarget.of(ring, Outside.REAL).stream())
                .filter(member -> nodes.stream().noneMatch(node -> node.id() == member.id() && node.isUp()))
                .toList();
        Map<Integer, NodeReport> found = new TreeMap<>();
        NodeTarget.ask(unmoved, question.login(), timeoutMillis).stream()
                .filter(NodeReport::isUp)
                .forEach(node -> found.put(node.id(), node));
        return nodes.stream()
                .map(node -> node.isUp() ? node : found.getOrDefault(node.id(), node))
                .toList();
    }

    /**
     * Asks again while an election may be in progress, or a voter is not in step yet, until the timeout. A healthy cluster
     * transfers leaderships, for example after a restart, and during a transfer no node may report that it leads.
     */
    private NodePoll poll(Question question) throws InterruptedException {
        long startNanos = System.nanoTime();
        NodePoll poll = NodePoll.of(ask(question));
        while ((poll.awaitsVoter() || new ClusterReport(poll, question.ring()).expectsLeader())
                && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) < timeoutMillis) {
            Thread.sleep(RETRY_MILLIS);
            poll = poll.next(ask(question));
        }
        return poll;
    }

    private List<NodeReport> ask(Question question) throws InterruptedException {
        return file == null
                ? NodeTarget.ask(question.targets(), question.login(), timeoutMillis)
                : askCluster(question);
    }

    /** Asks all nodes and prints the result. Returns whether the cluster is healthy. */
    private boolean show(Question question) throws ConfigException, InterruptedException {
        NodePoll poll = poll(question);
        List<NodeReport> nodes = poll.reports();
        ClusterReport report = new ClusterReport(poll, question.ring());
        if (partition != null && report.partitions() > 0 && (partition < 0 || partition >= report.partitions())) {
            throw new CommandFailedException(
                    "there is no partition " + partition + "; there are 0 to " + (report.partitions() - 1) + ".");
        }
        PrintWriter out = out();
        Optional<Integer> only = Optional.ofNullable(partition);
        boolean isWell = report.isWell();
        if (json) {
            out.println(Json.of(report.facts(only)));
        } else {
            StringWriter text = new StringWriter();
            report.print(new PrintWriter(text), only, file == null ? "FILE" : file.toString());
            if (upgrade) {
                UpgradeAdvice advice = UpgradeAdvice.againstDowngrade(nodes)
                        .orElse(UpgradeAdvice.of(
                                report.facts(Optional.empty()),
                                Version.number(),
                                Version.commit(),
                                UpgradeMemory.obstacles(ConfigFile.load(file), nodes)));
                text.write("\n" + String.join("\n", advice.lines()) + "\n");
                isWell = advice.mayGoOn();
            }
            String whole = PlainWriter.plain(question.heading() + text);
            screen().print(watch && System.console() != null ? inPlace(whole) : whole);
        }
        out.flush();
        return isWell;
    }

    /**
     * Adds control characters to the text, so that the terminal writes it over the previous text, line by line. If the
     * screen were cleared first, it would flicker.
     */
    private static String inPlace(String text) {
        return "\033[H" + text.replace("\n", "\033[K\n") + "\033[J";
    }

    private InetSocketAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        try {
            return new HostPort(
                            address.substring(0, Math.max(0, colon)), Integer.parseInt(address.substring(colon + 1)))
                    .toDial();
        } catch (IllegalArgumentException e) {
            throw wrongArguments("\"" + address + "\" is no address like 127.0.0.1:11211.");
        }
    }
}
