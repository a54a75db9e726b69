package io.ringleader.cli.client;

import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.HostPort;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that name a running cluster. */
public final class ClusterOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--config", paramLabel = "FILE", description = "The cluster's configuration file.")
    private Path file;

    @Option(
            names = "--node",
            paramLabel = "HOST:PORT",
            description = "Client address of a node or of a load balancer, instead of --config. You may repeat it.")
    private List<String> addresses = new ArrayList<>();

    public boolean isGiven() {
        return file != null || !addresses.isEmpty();
    }

    /** Returns the file or the addresses, for messages. */
    public String origin() {
        return file != null ? file.toString() : "--node " + String.join(", ", addresses);
    }

    /** Returns the secret with which a command signs its orders. Only a file has it. */
    public Optional<String> secret() throws ConfigException {
        return file == null ? Optional.empty() : ConfigFile.load(file).peerSecret();
    }

    public Members members() throws ConfigException {
        if ((file == null) == addresses.isEmpty()) {
            throw new ParameterException(command.commandLine(), "Give either --config or --node.");
        } else if (file != null) {
            return Members.of(ConfigFile.load(file), Outside.REAL);
        }
        try {
            List<NodeTarget> nodes = addresses.stream()
                    .distinct()
                    .map(address ->
                            new NodeTarget(0, address, HostPort.of(address).toDial()))
                    .toList();
            return new Members(Optional.empty(), nodes, Optional.empty(), Outside.REAL);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), "--node: " + e.getMessage());
        }
    }
}
