package io.ringleader.cli.admin;

import io.ringleader.cli.common.Subcommand;
import io.ringleader.cli.common.TextTable;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.ConfigProblem;
import io.ringleader.config.Listening;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.Setting;
import io.ringleader.ring.Ring;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/** {@code ringleader check FILE}: says whether a configuration file is valid, and where keys would be stored. */
@Command(
        name = "check",
        description = "Checks a configuration file and shows how it spreads the partitions over the nodes.",
        mixinStandardHelpOptions = true)
public final class CheckCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", description = "The configuration file of a cluster.")
    private Path file;

    @Override
    public Integer call() throws ConfigException {
        ClusterConfig config = ConfigFile.load(file);
        for (ConfigProblem warning : config.warnings()) {
            err().println("warning: " + warning);
        }
        print(config);
        for (Setting<?> setting : config.settings().written()) {
            if (setting.scope() == Setting.Scope.CLUSTER) {
                out().println("For the whole cluster: " + setting + " = " + Setting.toToml(config.get(setting)));
            }
        }
        return ExitCode.OK;
    }

    private void print(ClusterConfig config) {
        Ring ring = config.buildRing();
        out().printf(
                        Locale.ROOT,
                        "%s is good: cluster %s, %d node%s, %d partition%s with %d replica%s each%n%n",
                        file,
                        config.name(),
                        config.nodes().size(),
                        plural(config.nodes().size()),
                        config.partitions(),
                        plural(config.partitions()),
                        config.replicas(),
                        plural(config.replicas()));
        printNodes(config, ring);
        config.nodes().forEach(this::printListening);
        if (config.wouldLeakAtPeerPort()) {
            out().printf(
                            "%nThe node opens no peer port, because it has no peer_secret. To add nodes, restart it with a secret.%n");
        }
        out().println();
        UsableMemory.describe(config.ringRecord()).forEach(out()::println);
        out().printf(
                        Locale.ROOT,
                        "%nThe fullest node holds %.2f times the mean of partitions; no node may hold more than %d.%n",
                        ring.replicaImbalance(),
                        ring.replicaBound());
        if (!config.reluctantNodes().isEmpty()) {
            out().println("These nodes lead only if no other voter can: " + new TreeSet<>(config.reluctantNodes())
                    + ".");
            return;
        }
        if (ring.isLedTogether()) {
            out().println("All nodes are on one machine, so one node leads all partitions of which it has a replica.");
            return;
        }
        out().printf(
                        Locale.ROOT,
                        "The busiest node leads %.2f times the mean of partitions; no node is preferred for more than %d.%n",
                        ring.leadershipImbalance(),
                        ring.leadershipBound());
    }

    private void printNodes(ClusterConfig config, Ring ring) {
        Set<Integer> reluctant = config.reluctantNodes();
        boolean zones = config.nodes().stream().anyMatch(node -> node.zone().isPresent());
        List<String> columns = new ArrayList<>(List.of("node", "client", "peer", "partitions", "leads"));
        if (zones) {
            columns.add(3, "zone");
        }
        TextTable table = new TextTable(zones ? Set.of(1, 2, 3) : Set.of(1, 2), columns.toArray(String[]::new));
        Map<Integer, Integer> leaderships = new HashMap<>();
        for (int partition = 0; partition < ring.partitions(); partition++) {
            leaderships.merge(ring.candidates(partition, reluctant).get(0), 1, Integer::sum);
        }
        for (NodeConfig node : config.nodes()) {
            List<String> row = new ArrayList<>(List.of(
                    Integer.toString(node.id()),
                    node.client().toString(),
                    node.peer().toString(),
                    Integer.toString(ring.replicaCount(node.id())),
                    Integer.toString(leaderships.getOrDefault(node.id(), 0))));
            if (zones) {
                row.add(3, node.zone().orElse("-"));
            }
            table.row(row.toArray(String[]::new));
        }
        table.print(out());
    }

    /** Prints the addresses at which the node listens, but leaves out the addresses that the table already shows. */
    private void printListening(NodeConfig node) {
        Listening listening = node.listening();
        List<String> places = new ArrayList<>();
        if (!listening.clients().equals(List.of(node.client()))) {
            places.add(
                    listening.clients().isEmpty()
                            ? "at no TCP port for clients"
                            : "for clients at " + listening.clientsText());
        }
        if (!listening.peer().equals(node.peer())) {
            places.add("for peers at " + listening.peer());
        }
        listening
                .socket()
                .ifPresent(socket -> places.add("for clients at " + socket + " (mode " + socket.modeText() + ")"));
        if (!places.isEmpty()) {
            out().printf("%nNode %d listens %s.%n", node.id(), String.join(", ", places));
        }
    }

    private static String plural(int count) {
        return count == 1 ? "" : "s";
    }
}
