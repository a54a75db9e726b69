package io.ringleader.cli.backup;

import io.ringleader.backup.BackupReader.Summary;
import io.ringleader.backup.ItemRestorer;
import io.ringleader.cli.client.AnyNode;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Progress;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.store.ItemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringleader restore}: stores the items of a backup in a new cluster, as a client does. */
@Command(
        name = "restore",
        description = {
            "Stores all items of a backup in a running, empty cluster. It may have any number of nodes and partitions.",
            "The backup is verified first."
        },
        mixinStandardHelpOptions = true)
public final class RestoreCommand extends Subcommand {
    private static final int TIMEOUT_MILLIS = 2_000;
    /** How long to keep trying while no node accepts the items. An election takes a second or two. */
    private static final long PATIENCE_NANOS = 60_000_000_000L;

    /**
     * After these replies, the command tries again, because the problem may be over soon. For example, a partition may
     * have no leader for a moment.
     */
    private static final Pattern PASSING = Pattern.compile(
            "SERVER_ERROR (not applied(?!: some nodes run release)|outcome unknown|this node|too many open)");

    /** The command sends this many bytes of items before it reads the replies. */
    private static final long WINDOW_BYTES = 1 << 20;

    /**
     * The distance between the highest cas id in the backup and the first cas id of the new cluster is at least this,
     * and at most twice as much. The distance is random, so that two clusters that are restored from the same backup
     * have different cas ids.
     *
     * <p>The distance is so large because clients may write to the old cluster after the backup. The new cluster must
     * not use the cas ids of these writes again. Each write raises the cas ids of its partition by the number of
     * partitions. Suppose the old cluster has 1,024 partitions, and clients write 50,000 times a second to one of them.
     * Then the old cluster needs eight months to reach the cas ids of the new cluster.
     */
    private static final long CAS_GAP = 1L << 50;

    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path backup;

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "Configuration of the new cluster.")
    private Path file;

    @Option(
            names = "--old-is-gone",
            description =
                    "Allow the new cluster to have the name of the old one. No node of the old cluster may ever start again.")
    private boolean oldIsGone;

    private ClusterConfig config;
    private AnyNode cluster;
    /** Whether a node has given a reply after which it is useless to try again. */
    private boolean isRefused;
    /** Items that no node has acknowledged yet. */
    private final List<ItemRecord> window = new ArrayList<>();

    private long windowBytes;
    private long stored;
    private long expired;

    @Override
    public Integer call() throws ConfigException {
        config = ConfigFile.load(file);
        Summary summary = VerifyCommand.read(backup, item -> {});
        if (summary.cluster().equals(config.name()) && !oldIsGone) {
            throw new CommandFailedException("the new cluster and the old one are both called " + config.name()
                    + ", so their nodes could connect to each other. Give the new cluster another cluster.name."
                    + " Or add --old-is-gone, if no node of the old cluster will ever start again.");
        }
        requireEmpty();
        cluster = new AnyNode(this::servingNode, NodeTarget.login(config));
        Progress progress = new Progress(err(), "restore");
        long casAbove =
                summary.lastCas() + CAS_GAP + ThreadLocalRandom.current().nextLong(CAS_GAP);
        exchange(connection -> connection.ask("backup raise " + casAbove), "OK");
        VerifyCommand.read(backup, item -> {
            window.add(item);
            windowBytes += item.key().length + item.value().length;
            if (windowBytes >= WINDOW_BYTES) {
                storeWindow();
                progress.show(stored + expired, summary.items(), stored);
            }
        });
        storeWindow();
        progress.show(summary.items(), summary.items(), stored);
        out().printf(Locale.ROOT, "%,d items are restored; %,d had expired.%n", stored, expired);
        return ExitCode.OK;
    }

    /**
     * Asks all nodes of the file for their statistics.
     *
     * @throws CommandFailedException if a node belongs to another cluster. Suppose the file is a copy with a new
     *     {@code cluster.name}, but still has the addresses of the old cluster. Then the restore must not write there
     */
    private List<NodeReport> reports() {
        List<NodeReport> reports;
        try {
            reports = NodeTarget.ask(NodeTarget.of(config), NodeTarget.login(config), TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            throw interrupted();
        }
        for (NodeReport report : reports) {
            String name = report.settings().getOrDefault("cluster_name", config.name());
            if (!name.equals(config.name())) {
                throw new CommandFailedException("the node at " + report.address() + " belongs to the cluster "
                        + name + ", but " + file + " describes the cluster " + config.name()
                        + ". Correct the addresses in this file.");
            }
        }
        return reports;
    }

    /** Checks that the new cluster serves and has no items. */
    private void requireEmpty() {
        List<NodeReport> reports = reports();
        if (NodeTarget.serving(NodeTarget.of(config), reports).isEmpty()) {
            throw new CommandFailedException("no node of " + file + " serves. Start the new cluster first.");
        }
        for (NodeReport report : reports) {
            if (report.isUp()
                    && !report.general().getOrDefault("curr_items", "0").equals("0")) {
                throw new CommandFailedException("node " + report.id()
                        + " has items already, and a restore would mix them with those of the backup. If another restore"
                        + " is running, wait for its end. Otherwise restore into an empty cluster. " + remedy());
            }
        }
    }

    private String remedy() {
        return (config.clientAccess().refuseFlushAll() ? "\"backup flush\"" : "flush_all")
                + ", sent to one of its nodes, deletes all data of the cluster " + config.name() + ".";
    }

    /**
     * Stores the items of {@link #window}. If a node fails meanwhile, all these items are sent again. This does no
     * harm, because each key gets the same item again.
     */
    private void storeWindow() {
        long[] sent = {0};
        exchange(
                connection -> {
                    sent[0] = 0;
                    for (ItemRecord item : window) {
                        sent[0] += ItemRestorer.store(item, System.currentTimeMillis(), connection::send) ? 1 : 0;
                    }
                    // The node sends no reply for an item that it stores, only for an item that it refuses. It always
                    // answers the command mn with MN. So if the first reply is not MN, an item was refused.
                    return connection.ask("mn");
                },
                "MN");
        stored += sent[0];
        expired += window.size() - sent[0];
        window.clear();
        windowBytes = 0;
    }

    /**
     * Repeats the call until it returns the expected reply.
     *
     * @throws CommandFailedException if no node gives this reply in time, or the cluster cannot store the items
     */
    private void exchange(AnyNode.Call<String> call, String expected) {
        long beganNanos = System.nanoTime();
        try {
            cluster.ask(node -> require(expected, call.ask(node)), (attempts, problem) -> {
                boolean triesAgain = !isRefused && System.nanoTime() - beganNanos <= PATIENCE_NANOS;
                if (triesAgain) {
                    err().println("The restore tries again. " + problem + ".");
                }
                return triesAgain;
            });
        } catch (IOException e) {
            throw new CommandFailedException(
                    "the restore has stopped after " + stored + " items, because of the new cluster. " + e.getMessage()
                            + ". Empty the new cluster before you try again. " + remedy());
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private String require(String expected, String reply) throws IOException {
        if (reply.equals(expected)) {
            return reply;
        }
        isRefused = !PASSING.matcher(reply).lookingAt();
        throw new IOException(
                reply.equals("ERROR") ? "it runs release 0.1.0; upgrade it first" : "it answers " + reply);
    }

    private NodeTarget servingNode() throws IOException {
        return NodeTarget.serving(NodeTarget.of(config), reports()).stream()
                .findFirst()
                .orElseThrow(() -> new IOException("no node of " + file + " serves"));
    }

    private static CommandFailedException interrupted() {
        Thread.currentThread().interrupt();
        return new CommandFailedException("the restore was interrupted.");
    }
}
