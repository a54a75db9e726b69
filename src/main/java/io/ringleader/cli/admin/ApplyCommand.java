package io.ringleader.cli.admin;

import io.ringleader.cli.client.RingClient;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.SettingsOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringleader apply}: puts the ring and the settings of the cluster from a configuration file into force. */
@Command(
        name = "apply",
        description = {
            "Puts the ring of FILE into force: its nodes with their addresses and zones, and the number of replicas.",
            "Also puts the settings of the whole cluster into force, such as cluster.reads and cache.prefixes.",
            "The cluster serves clients while replicas move. Start new nodes first. To cancel a change, apply the previous ring",
            "with a higher version."
        },
        mixinStandardHelpOptions = true)
public final class ApplyCommand extends Subcommand {
    private static final long POLL_MILLIS = 100;
    private static final int POLLS_MAX = 100;

    @Parameters(
            paramLabel = "FILE",
            description = "The new configuration file. Another ring needs a higher version under [ring].")
    private Path file;

    @Option(
            names = "--wait",
            description =
                    "Show the progress until all replicas are in place and new leases are in use. Ctrl-C ends the display, not the change.")
    private boolean wait;

    @Option(
            names = "--force",
            description =
                    "Apply the ring even if a node would have too little memory, or if partitions have no leader.")
    private boolean force;

    @Option(
            names = "--yes",
            description =
                    "Do not ask if items would lose their protection. Without a terminal, the command only warns.")
    private boolean isConfirmed;

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        ClusterConfig config = ConfigFile.load(file);
        RingClient client = new RingClient(config);
        RingChange change = RingChange.of(config.ringRecord(), client);
        change.warning().ifPresent(err()::println);
        if (!change.problems().isEmpty() && !force) {
            change.problems().forEach(err()::println);
            err().println("Nothing has changed.");
            return ExitCode.SOFTWARE;
        }
        List<String> warnings = new SettingsChange(change.reports()).warnings(config.settings());
        warnings.forEach(err()::println);
        if (!warnings.isEmpty() && !isConfirmed && System.console() != null) {
            requireYes("Apply " + file + " anyway?", "nothing has changed");
        }
        client.apply(change.after());
        out().printf(
                        "Ring %d is in force. The nodes keep it in their data directories. Put this file on all nodes of the new ring;"
                                + " nodes that leave keep their old file until they may be stopped.%n",
                        change.after().version());
        applySettings(client, config, change);
        if (wait) {
            await(client, change);
            while (new SettingsChange(client.reports(change.after())).isInTransition()) {
                Thread.sleep(POLL_MILLIS);
            }
        }
        return ExitCode.OK;
    }

    /** Returns when the nodes that are up follow the settings, so that the operator can rely on them. */
    private void applySettings(RingClient client, ClusterConfig config, RingChange change) throws InterruptedException {
        SettingsChange settings = new SettingsChange(change.reports());
        settings.describe(config.settings()).forEach(out()::println);
        out().flush();
        Optional<SettingsOrder> order = settings.orderFor(config.settings());
        if (order.isEmpty()) {
            return;
        }
        client.apply(order.get());
        if (!settings.changesValues(config.settings())) {
            return;
        }
        for (int polls = 1;
                !new SettingsChange(client.reports(change.after())).hasArrived(config.settings());
                polls++) {
            if (polls == POLLS_MAX) {
                throw new CommandFailedException(
                        "the settings are committed, but have not reached all nodes that are up."
                                + " Use \"ringleader status\" to find the nodes that are cut off.");
            }
            Thread.sleep(POLL_MILLIS);
        }
        out().println("The settings are in force. A node that is down gets them when it returns.");
        out().flush();
    }

    /** Shows the progress until every replica is on a node that the ring names. */
    private void await(RingClient client, RingChange change) throws InterruptedException {
        boolean isScreen = System.console() != null;
        Moves.await(client, change.before(), change.after(), line -> {
            screen().print(isScreen ? "\r" + line + "\033[K" : line + System.lineSeparator());
            out().flush();
        });
        out().print(isScreen ? System.lineSeparator() : "");
        out().flush();
        change.removed().forEach(node -> out().printf("Node %d holds nothing any more and may be stopped.%n", node));
    }
}
