package io.ringleader.cli.serve;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.ConfigProblem;
import io.ringleader.config.HostPort;
import io.ringleader.net.ListenAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options of a node that starts without a configuration file. They become the text of such a file. So they pass the
 * same checks as a file, and the node can later start with this text and grow into a cluster.
 */
final class SingleNode {
    static final int ID = 1;

    private static final int USUAL_PORT = 11211;
    /** The node opens no port for peers. This port stands only in its ring, and in the printed file. */
    private static final int PEER_PORT = 12211;

    private static final long MIB = 1 << 20;
    private static final Pattern SIZE = Pattern.compile("(\\d{1,10})([kKmM]?)");
    private static final Map<String, String> OPTION_OF_SETTING = Map.of(
            "limits.memory_bytes", "-m",
            "limits.item_max_bytes", "-I",
            "limits.max_connections", "-c",
            "cache.prefixes", "--cache-prefix",
            "cache.keep", "--cache-keep",
            "cluster.flush_only_caches", "--flush-only-caches",
            "node[1].client", "-l",
            "node[1].data", "--data");

    @Option(
            names = {"-p", "--port"},
            paramLabel = "PORT",
            description = "The port for clients (11211).")
    private Integer port;

    @Option(
            names = {"-l", "--listen"},
            paramLabel = "HOST",
            description = "The address for clients; * means all ($RINGLEADER_LISTEN, otherwise 127.0.0.1).")
    private String listen = variable("RINGLEADER_LISTEN", "127.0.0.1");

    @Option(
            names = {"-m", "--memory-limit"},
            paramLabel = "MIB",
            description = "Memory for items, in MiB (as much as the heap has room for).")
    private Integer memoryMiB;

    @Option(
            names = {"-c", "--conn-limit"},
            paramLabel = "N",
            description = "The most clients at a time (10000).")
    private Integer connections;

    @Option(
            names = {"-I", "--max-item-size"},
            paramLabel = "SIZE",
            description = "The largest value, such as 512k or 2m (1m).")
    private String itemMax = "1m";

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The data directory ($RINGLEADER_DATA, otherwise data).")
    private String data = variable("RINGLEADER_DATA", "data");

    @Option(
            names = "--cache-prefix",
            paramLabel = "PREFIX",
            description = "Items whose keys begin with PREFIX may be evicted; '' means all. Repeat it for each prefix."
                    + " Without it, nothing is evicted.")
    private List<String> cachePrefixes = new ArrayList<>();

    @Option(
            names = "--cache-keep",
            paramLabel = "PREFIX",
            description =
                    "Items whose keys begin with PREFIX are never evicted, even inside a --cache-prefix. Repeat it for each prefix.")
    private List<String> keptPrefixes = new ArrayList<>();

    @Option(names = "--flush-only-caches", description = "flush_all removes only the items that may be evicted.")
    private boolean flushesOnlyCaches;

    @Option(
            names = "--no-trash",
            description =
                    "Keep nothing on disk of what flush_all removes. Without it, the node keeps the items for a day.")
    private boolean noTrash;

    @Option(
            names = "--print-config",
            description = "Print a configuration file for this node instead of starting it. You need the file for"
                    + " backups, and to add nodes.")
    boolean printsConfig;

    @Spec(Spec.Target.MIXEE)
    void addFlagsOfMemcached(CommandSpec serve) {
        MemcachedFlags.addTo(serve);
    }

    private static String variable(String name, String fallback) {
        String value = System.getenv().getOrDefault(name, "");
        return value.isEmpty() ? fallback : value;
    }

    /** @throws IllegalArgumentException if an option is wrong; the message names the option */
    ClusterConfig config() {
        try {
            return ConfigFile.parse(text(data), Path.of("options"));
        } catch (ConfigException e) {
            throw new IllegalArgumentException(
                    e.problems().stream().map(SingleNode::describe).collect(Collectors.joining("\n")), e);
        }
    }

    /** Returns the warnings about the options. A warning about timeouts concerns only nodes that have peers. */
    static List<String> warnings(ClusterConfig config) {
        return config.warnings().stream()
                .filter(warning -> !warning.key().startsWith("timeouts."))
                .map(SingleNode::describe)
                .toList();
    }

    private static String describe(ConfigProblem problem) {
        String option = OPTION_OF_SETTING.getOrDefault(problem.key(), problem.key());
        return (option + ": " + problem.problem() + " " + problem.remedy()).strip();
    }

    /** Returns the configuration file. The cluster has the same name as in the file of the Debian package. */
    String text(String directory) {
        HostPort client = client();
        if (data.isBlank()) {
            throw new IllegalArgumentException("--data is empty. Name a directory, such as ./data.");
        }
        return String.format(
                Locale.ROOT,
                """
                [cluster]
                name = "main"
                partitions = %d
                replicas = 1
                %s
                [ring]
                version = 1

                %s[limits]
                %s
                [cache]
                prefixes = [%s]
                %s
                [[node]]
                id = %d
                client = "%s"
                peer = "127.0.0.1:%d"
                data = %s
                """,
                ClusterConfig.DEFAULT_PARTITIONS,
                flushesOnlyCaches ? "flush_only_caches = true\n" : "",
                noTrash ? "[timeouts]\ntrash_millis = 0\n\n" : "",
                limits(),
                quoted(cachePrefixes),
                keptPrefixes.isEmpty() ? "" : "keep = [" + quoted(keptPrefixes) + "]\n",
                ID,
                client,
                client.port() == PEER_PORT ? PEER_PORT + 1 : PEER_PORT,
                ConfigFile.quoted(directory));
    }

    private static String quoted(List<String> texts) {
        return texts.stream().map(ConfigFile::quoted).collect(Collectors.joining(", "));
    }

    /** As in memcached, {@code -l} may have a port, which wins over {@code -p}. */
    private HostPort client() {
        if (port != null && (port < 1 || port > 65_535)) {
            throw new IllegalArgumentException("-p is " + port + " but must be 1 to 65535.");
        } else if (listen.contains(",")) {
            throw new IllegalArgumentException(
                    "-l is " + listen + ", but a node listens at one address. For all" + " addresses, write -l '*'.");
        }
        boolean isBareIpv6 = !listen.startsWith("[") && listen.indexOf(':') != listen.lastIndexOf(':');
        String host = listen.equals("*") ? everyAddress() : isBareIpv6 ? "[" + listen + "]" : listen;
        boolean hasPort = host.contains(":") && !host.endsWith("]");
        try {
            return HostPort.of(hasPort ? host : host + ":" + (port == null ? USUAL_PORT : port));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "-l is \"" + listen + "\" but must be an address, such as 127.0.0.1, ::1 or localhost:11211.", e);
        }
    }

    private static String everyAddress() {
        try {
            return ListenAddress.hasIpv6() ? "[::]" : "0.0.0.0";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String limits() {
        long itemMaxBytes = itemMaxBytes();
        StringBuilder lines = new StringBuilder("item_max_bytes = " + itemMaxBytes + "\n");
        if (memoryMiB != null) {
            long leastMiB = ClusterConfig.DEFAULT_PARTITIONS * (itemMaxBytes + 1024) / MIB + 1;
            if (memoryMiB < leastMiB) {
                throw new IllegalArgumentException("-m is " + memoryMiB + " but must be at least " + leastMiB
                        + ", because each of the " + ClusterConfig.DEFAULT_PARTITIONS
                        + " partitions needs room for the largest value (-I " + itemMax + "). Raise -m, or lower -I.");
            }
            lines.append("memory_bytes = ").append(memoryMiB * MIB).append('\n');
        }
        if (connections != null) {
            lines.append("max_connections = ").append(connections).append('\n');
        }
        return lines.toString();
    }

    private long itemMaxBytes() {
        Matcher size = SIZE.matcher(itemMax);
        long bytes = 0;
        if (size.matches()) {
            String unit = size.group(2).toLowerCase(Locale.ROOT);
            bytes = Long.parseLong(size.group(1)) * (unit.equals("m") ? MIB : unit.equals("k") ? 1024 : 1);
        }
        if (bytes < 1024 || bytes > 256 * MIB) {
            throw new IllegalArgumentException(
                    "-I is " + itemMax + " but must be a size from 1k to 256m, such as 512k or 2m.");
        }
        return bytes;
    }
}
