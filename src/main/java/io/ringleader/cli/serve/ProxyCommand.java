package io.ringleader.cli.serve;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.HostPort;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code ringleader proxy}: runs one proxy until it is told to stop. */
@Command(
        name = "proxy",
        description = {
            "Runs a proxy, whose clients stay connected when a node dies.",
            "Run it beside your application. Each node needs cluster.allow_proxies = true, or --allow-proxies."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class ProxyCommand extends Subcommand {
    private static final int USUAL_PORT = 11211;

    @Option(
            names = "--servers",
            required = true,
            paramLabel = "HOST[:PORT],...",
            description = "The client addresses of some nodes (port 11211). The proxy finds the other nodes.")
    private String servers;

    @Option(names = "--listen", paramLabel = "HOST:PORT", description = "The address for clients (127.0.0.1:11211).")
    private String listen = "127.0.0.1:" + USUAL_PORT;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description = "The address for /metrics, /livez and /readyz (none).")
    private Optional<String> http = Optional.empty();

    @Option(
            names = "--auth-file",
            paramLabel = "FILE",
            description =
                    "Clients must log in. Each line of the file has user:password. The proxy logs in at the nodes as"
                            + " the user whose name sorts first. SIGHUP reads the file again.")
    private Optional<Path> authFile = Optional.empty();

    @Option(names = "--exit-with-parent", hidden = true, description = "Exit when standard input ends.")
    private boolean exitWithParent;

    /** The addresses in the options. */
    record Addresses(List<HostPort> servers, HostPort listen, Optional<HostPort> http) {}

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        Addresses addresses;
        try {
            addresses = addresses();
        } catch (IllegalArgumentException e) {
            err().println("ringleader: " + e.getMessage());
            return ExitCode.USAGE;
        }
        Map<String, String> passwords = authFile.isEmpty()
                ? Map.of()
                : ConfigFile.loadUsers(authFile.get(), warning -> err().println("ringleader: " + warning));
        Lifetime lifetime = Lifetime.begin("proxy", authFile);
        try {
            new ProxyProcess(addresses, passwords).start(lifetime);
        } catch (IOException e) {
            LogOutput.finish(); // so that the error message comes after the log
            throw new CommandFailedException("The proxy cannot start. "
                    + Reason.of(e).replace("set client_listen or peer_listen", "choose another --listen"));
        }
        lifetime.awaitEnd(exitWithParent);
        return ExitCode.OK;
    }

    /** @throws IllegalArgumentException if an option is wrong; the message names the option */
    Addresses addresses() {
        HostPort own = address("--listen", listen);
        List<HostPort> nodes = Stream.of(servers.split(",", -1))
                .map(text -> server(text.strip(), own))
                .distinct()
                .toList();
        return new Addresses(nodes, own, http.map(text -> address("--http", text)));
    }

    private static HostPort server(String text, HostPort own) {
        if (text.matches("\\d*")) {
            throw new IllegalArgumentException(
                    "--servers: \"" + text + "\" has no host. Write a list such as node1,node2,node3:11212.");
        }
        boolean isOnlyHost = text.matches("[\\w.-]+|\\[.*]");
        HostPort server = address("--servers", isOnlyHost ? text + ":" + USUAL_PORT : text);
        if (server.isWildcard()) {
            throw new IllegalArgumentException(
                    "--servers: " + text + " names no machine. Write the address of a node.");
        } else if (server.equals(own)) {
            throw new IllegalArgumentException("--servers: the proxy itself would listen at " + own
                    + ". If a node has this address, choose another --listen, such as 127.0.0.1:14211.");
        }
        return server;
    }

    private static HostPort address(String option, String text) {
        try {
            return HostPort.of(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
        }
    }
}
