package io.ringleader.cli.admin;

import io.ringleader.cli.client.RingClient;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import java.nio.file.Path;
import java.util.Optional;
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
            "Prints the ring that is in force, as a configuration file. All settings that do not belong to the ring are"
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
        out().print(new RingClient(config).inForce().toToml(config.name(), Optional.empty()));
        out().flush();
        return ExitCode.OK;
    }
}
