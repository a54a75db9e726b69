package io.ringleader.cli.serve;

import static java.util.Map.entry;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.ConfigProblem;
import io.ringleader.config.Limits;
import io.ringleader.config.RingRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options of a node that starts without a configuration file. They become the text of such a file. So they pass the
 * same checks as a file, and the node can later start with this text and grow into a cluster.
 */
final class SingleNode {
    static final int ID = 1;

    private static final long MIB = 1 << 20;
    private static final int USUAL_CONNECTIONS = 10_000;
    private static final Pattern SIZE = Pattern.compile("(\\d{1,10})([kKmM]?)");
    private static final Pattern MEMORY = Pattern.compile("(\\d{1,7})(?:([mg])i?b?)?", Pattern.CASE_INSENSITIVE);
    private static final Map<String, String> OPTION_OF_SETTING = Map.ofEntries(
            entry("limits.memory_bytes", "-m"),
            entry("limits.item_max_bytes", "-I"),
            entry("limits.max_connections", "-c"),
            entry("cache.prefixes", "--cache-prefix"),
            entry("cache.keep", "--cache-keep"),
            entry("cluster.flush_only_caches", "--flush-only-caches"),
            entry("cluster.auth_file", "-Y"),
            entry("timeouts.client_idle_millis", "-o idle_timeout"),
            entry("node[1].client", "-l"),
            entry("node[1].client_listen", "-l"),
            entry("node[1].client_socket", "-s"),
            entry("node[1].client_socket_mode", "-a"),
            entry("node[1].data", "--data"));

    @Mixin
    private ListenOptions listen;

    @Option(
            names = {"-m", "--memory-limit"},
            paramLabel = "MIB",
            description =
                    "Memory for items, in MiB (as much as the heap has room for). The process takes up to one and a"
                            + " half times as much, plus 300 MiB.")
    private String memory;

    @Option(
            names = {"-c", "--conn-limit"},
            paramLabel = "N",
            description = "The most clients at a time (10000).")
    private int connections = USUAL_CONNECTIONS;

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
                    "Keep no copy of what flush_all removes (otherwise for a day). Removed values still stay in the log"
                            + " and the snapshots for a while.")
    private boolean noTrash;

    @Option(
            names = {"-F", "--disable-flush-all"},
            description = "Refuse flush_all.")
    private boolean refusesFlushAll;

    @Option(
            names = {"-A", "--enable-shutdown"},
            description = "Let clients stop the node with the command shutdown.")
    private boolean allowsShutdown;

    @Option(names = "--allow-proxies", description = "Accept \"ringleader proxy\".")
    boolean allowsProxies;

    @Mixin
    OrderOption order;

    @Option(
            names = "--partition-keys",
            description = "Keys with the same text in braces, such as cart:{17} and name:{17}, share a partition."
                    + " Give it at the first start and at each later start.")
    boolean hasPartitionKeys;

    @Option(
            names = {"-Y", "--auth-file"},
            paramLabel = "FILE",
            description = "Clients must log in. Each line of the file has user:password.")
    private Path authFile;

    @Option(
            names = {"-o", "--extended"},
            paramLabel = "OPTION",
            split = ",",
            description =
                    "idle_timeout=SECONDS disconnects idle clients. Options that only tune memcached are ignored.")
    List<String> extended = new ArrayList<>();

    @Mixin
    Daemon daemon;

    @Option(
            names = "--print-config",
            description =
                    "Print a configuration file for this node instead of starting it. You need the file to add nodes.")
    boolean printsConfig;

    @Spec(Spec.Target.MIXEE)
    void addFlagsOfMemcached(CommandSpec serve) {
        MemcachedFlags.addTo(serve);
    }

    static String variable(String name, String fallback) {
        String value = System.getenv().getOrDefault(name, "");
        return value.isEmpty() ? fallback : value;
    }

    /** @throws IllegalArgumentException if an option is wrong; the message names the option */
    ClusterConfig config() {
        try {
            return ConfigFile.load(text(data), Path.of("options"));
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
        return text(directory, Optional.empty());
    }

    /** @param repartitioned the ring in the data directory, if a repartition has made it */
    String text(String directory, Optional<RingRecord> repartitioned) {
        if (data.isBlank()) {
            throw new IllegalArgumentException("--data is empty. Name a directory, such as ./data.");
        }
        return String.format(
                Locale.ROOT,
                """
                [cluster]
                name = "main"
                partitions = %d
                %sreplicas = 1
                %s
                [ring]
                version = %s

                %s[limits]
                %s
                [cache]
                prefixes = [%s]
                %s
                [[node]]
                id = %d
                %sdata = %s
                """,
                repartitioned.map(RingRecord::partitions).orElse(ClusterConfig.DEFAULT_PARTITIONS),
                repartitioned.map(RingRecord::hasPartitionKeys).orElse(hasPartitionKeys)
                        ? "partition_keys = true\n"
                        : "",
                accessLines(),
                repartitioned
                        .map(ring -> ring.version() + "\nfirst_partitions = " + ring.firstPartitions())
                        .orElse("1"),
                timeoutLines(),
                limitLines(),
                quoted(cachePrefixes),
                keptPrefixes.isEmpty() ? "" : "keep = [" + quoted(keptPrefixes) + "]\n",
                ID,
                listen.lines(),
                ConfigFile.quoted(directory));
    }

    private static String quoted(List<String> texts) {
        return texts.stream().map(ConfigFile::quoted).collect(Collectors.joining(", "));
    }

    private String accessLines() {
        return (flushesOnlyCaches ? "flush_only_caches = true\n" : "")
                + (refusesFlushAll ? "refuse_flush_all = true\n" : "")
                + (allowsShutdown ? "allow_shutdown_command = true\n" : "")
                + (allowsProxies ? "allow_proxies = true\n" : "")
                + (authFile == null
                        ? ""
                        : "auth_file = "
                                + ConfigFile.quoted(authFile.toAbsolutePath().toString()) + "\n");
    }

    private String timeoutLines() {
        long idleSeconds = MemcachedFlags.idleSeconds(extended);
        String lines = (noTrash ? "trash_millis = 0\n" : "")
                + (idleSeconds == 0 ? "" : "client_idle_millis = " + idleSeconds * 1_000 + "\n");
        return lines.isEmpty() ? "" : "[timeouts]\n" + lines + "\n";
    }

    private String limitLines() {
        return "item_max_bytes = " + itemMaxBytes() + "\n"
                + (memory == null ? "" : "memory_bytes = " + memoryBytes() + "\n")
                + (connections == USUAL_CONNECTIONS ? "" : "max_connections = " + connections + "\n");
    }

    /**
     * Returns the limits of {@link #config}, without the time that parsing a file takes.
     *
     * @throws IllegalArgumentException if an option is wrong
     */
    Limits limits() {
        return Limits.usual(memory == null ? 0 : memoryBytes(), itemMaxBytes(), connections);
    }

    Path data() {
        return Path.of(data);
    }

    private long memoryBytes() {
        Matcher size = MEMORY.matcher(memory);
        if (!size.matches()) {
            throw new IllegalArgumentException(
                    "-m is " + memory + " but must be a number of MiB, such as 64, 256m or 2g.");
        }
        long bytes = Long.parseLong(size.group(1)) * ("g".equalsIgnoreCase(size.group(2)) ? 1024 * MIB : MIB);
        if (bytes < 2 * itemMaxBytes()) {
            throw new IllegalArgumentException("-m is " + memory + " but must be at least twice the largest value (-I "
                    + itemMax + "). Raise -m, or lower -I.");
        }
        return bytes;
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
