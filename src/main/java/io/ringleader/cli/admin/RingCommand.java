package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RingClient;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ClusterSettings;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.config.Settings;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/**
 * {@code ringleader ring}: prints the ring in force. The ring determines which nodes have the replicas of each
 * partition.
 */
@Command(
        name = "ring",
        description = {
            "Prints the ring and the settings of the cluster that are in force, as a configuration file. All other settings are"
                    + " missing, such as secrets, limits, and each node's data and http. Copy them from your own file.",
            "Asks any node of FILE that is up."
        },
        mixinStandardHelpOptions = true)
public final class RingCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", description = "A configuration file of the cluster; it may be an older one.")
    private Path file;

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        ClusterConfig config = ConfigFile.load(file);
        RingClient client = new RingClient(config);
        RingRecord ring = client.inForce();
        Settings settings = NodeReport.settingsOf(client.reports())
                .map(ClusterSettings::values)
                .orElse(Settings.NONE);
        out().print(ring.toToml(settings.with(Schema.NAME, config.name())));
        out().flush();
        return ExitCode.OK;
    }
}
