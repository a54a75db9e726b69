package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.common.Shell;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.HostPort;
import io.ringleader.config.Schema;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that name the nodes which {@code status} and {@code where} ask. */
final class StatusOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--config", paramLabel = "FILE", description = "The cluster's configuration file.")
    private Path file;

    @Option(
            names = "--node",
            paramLabel = "HOST:PORT",
            description = "Client address of a node, instead of --config. Repeat it for each node.")
    private List<String> addresses = new ArrayList<>();

    Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /** Returns the file for commands that a report suggests. */
    String fileName() {
        return file == null ? "FILE" : Shell.quoted(file.toString());
    }

    /** Uses this file if the user has given neither option. */
    void defaultTo(Path usual) {
        if (file == null && addresses.isEmpty()) {
            if (!Files.exists(usual)) {
                throw wrong("Give either --config or --node, because this directory has no " + usual + ".");
            }
            file = usual;
        }
    }

    /** @param mayWait whether silent nodes may get more time, unless the user has given a timeout */
    StatusQuestion question(int timeoutMillis, boolean mayWait) throws ConfigException {
        if ((file == null) == addresses.isEmpty()) {
            throw wrong("Give either --config or --node.");
        }
        if (timeoutMillis < 1) {
            throw wrong("--timeout is " + timeoutMillis + " but must be positive.");
        }
        boolean isPatient = mayWait && !command.commandLine().getParseResult().hasMatchedOption("--timeout");
        if (file == null) {
            List<NodeTarget> targets = addresses.stream()
                    .map(address -> new NodeTarget(0, address, parse(address)))
                    .toList();
            return new StatusQuestion("", targets, Optional.empty(), Optional.empty(), 0, timeoutMillis, isPatient);
        }
        ClusterConfig config = ConfigFile.load(file);
        return new StatusQuestion(
                "Cluster " + config.name() + ":\n",
                NodeTarget.of(config),
                Optional.of(config.ringRecord()),
                NodeTarget.login(config),
                config.get(Schema.MOVES_FROM),
                timeoutMillis,
                isPatient);
    }

    private InetSocketAddress parse(String address) {
        try {
            return HostPort.of(address).toDial();
        } catch (IllegalArgumentException e) {
            throw wrong("--node: " + e.getMessage());
        }
    }

    private ParameterException wrong(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
