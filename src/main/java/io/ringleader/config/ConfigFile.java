package io.ringleader.config;

import io.ringleader.ring.Layout;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;

/** Reads a configuration file. Any thread may call it; it blocks on the disk. */
public final class ConfigFile {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern FILE_MODE = Pattern.compile("0?[0-7]{3}");
    /** Finds what a shell would replace in a path: {@code ~}, {@code ~ann}, {@code $HOME} and <code>${HOME}</code>. */
    private static final Pattern SHELL = Pattern.compile("^~|\\$\\{?[A-Za-z_]");

    private static final int SECRET_MIN_LENGTH = 16;

    private final Path file;
    private final TomlParseResult toml;
    private final Problems problems;
    private final boolean readsFiles;

    private ConfigFile(Path file, TomlParseResult toml, boolean readsFiles) {
        this.file = file;
        this.readsFiles = readsFiles;
        this.toml = toml;
        this.problems = new Problems(file.toString());
    }

    /** A node and its place in the file: {@code node[2]} is the second node. */
    record WrittenNode(String path, NodeConfig node) {}

    /** Says what is wrong with one value, and what would be right. */
    static final class BadValueException extends Exception {
        private static final long serialVersionUID = 1L;

        final String problem;
        final String remedy;

        BadValueException(String problem, String remedy) {
            super(problem + " " + remedy);
            this.problem = problem;
            this.remedy = remedy;
        }
    }

    /**
     * Reads and checks a file. A relative path in the file starts at the directory of the file.
     *
     * @throws ConfigException if the file has errors or cannot be read. Contains the errors that were found. Some
     *     checks run only if there are no other errors
     */
    public static ClusterConfig load(Path file) throws ConfigException {
        return load(TextFile.read(file), file);
    }

    /** Returns the text of a configuration file without checking it, for a program that changes the text. */
    public static String text(Path file) throws ConfigException {
        return TextFile.read(file);
    }

    /** Returns the text as a value for a configuration file, in quotes. */
    public static String quoted(String text) {
        return "\"" + Toml.tomlEscape(text) + "\"";
    }

    /**
     * Reads and checks the text of a configuration file, like {@link #load}. The file itself need not exist. This
     * method does not read the {@code auth_file}, so the result contains no passwords.
     */
    public static ClusterConfig parse(String text, Path file) throws ConfigException {
        return parse(text, file, false);
    }

    /** Like {@link #parse}, but reads the {@code auth_file}, too. */
    public static ClusterConfig load(String text, Path file) throws ConfigException {
        return parse(text, file, true);
    }

    private static ClusterConfig parse(String text, Path file, boolean readsFiles) throws ConfigException {
        TomlParseResult toml = Toml.parse(text);
        ConfigFile reader = new ConfigFile(file, toml, readsFiles);
        for (TomlParseError error : toml.errors()) {
            reader.reportSyntax(text, error);
        }
        // stop after a syntax error, because it may cause many other errors
        reader.problems.throwIfAny();
        return reader.read();
    }

    /**
     * Reports a syntax error. Suppose a word processor has replaced a quotation mark by a curly one: then the message
     * names this character, because it is the probable cause.
     */
    private void reportSyntax(String text, TomlParseError error) {
        int number = error.position().line();
        String line = text.lines().skip(number - 1).findFirst().orElse("");
        String oddity = TextFile.oddity(
                line.substring(0, Math.min(line.length(), error.position().column()))
                        .strip());
        if (oddity.isEmpty()) {
            problems.error(number, "", error.getMessage() + ".", "");
        } else {
            problems.error(number, "", oddity, "Type this character again on the keyboard.");
        }
    }

    private ClusterConfig read() throws ConfigException {
        reportUnknownTables();
        TableReader cluster = table("cluster");
        TableReader ring = table("ring");
        TableReader timeouts = table("timeouts");
        TableReader limits = table("limits");

        cluster.require("name", "\"demo\"");
        String name = cluster.text("name", ConfigFile::name).orElse("");
        Optional<String> secret = cluster.text("peer_secret", ConfigFile::secret);
        List<WrittenNode> nodes = nodes();
        ClusterConfig config = new ClusterConfig(
                name,
                (int) cluster.number(Schema.PARTITIONS),
                (int) cluster.number(Schema.REPLICAS),
                secret,
                cluster.text("previous_peer_secret", ConfigFile::secret),
                cluster.flag("allow_unauthenticated_peers"),
                clientAccess(cluster, timeouts),
                new RingConfig(
                        ring.number(Schema.RING_VERSION),
                        (int) ring.number(Schema.VIRTUAL_NODES),
                        ring.decimal("load_factor", Schema.LOAD_FACTOR, Schema.LOAD_FACTOR_MIN, Schema.LOAD_FACTOR_MAX),
                        ring.text("placement", ConfigFile::layout).orElse(Layout.SPREAD),
                        ring.number(Schema.MOVES_FROM)),
                timeouts(timeouts),
                new ReadPolicy(cluster.text("reads", ConfigFile::readMode).orElse(ReadPolicy.Mode.INDEX), (int)
                        timeouts.number(Schema.CLOCK_DRIFT)),
                limits(limits),
                CacheConfig.read(table("cache"), cluster.flag("flush_only_caches"), problems),
                nodes.stream()
                        .map(WrittenNode::node)
                        .sorted(Comparator.comparingInt(NodeConfig::id))
                        .toList(),
                List.of());
        boolean secretWritten = cluster.has("peer_secret");
        if (cluster.has("previous_peer_secret") && !secretWritten) {
            problems.error(
                    "cluster.previous_peer_secret",
                    "There is no peer_secret that replaces it.",
                    "Write the new secret into cluster.peer_secret.");
        }
        new Checks(config, nodes, problems).run(secretWritten);
        problems.throwIfAny();
        return config.with(config.limits(), config.nodes(), problems.warnings());
    }

    private ClientAccess clientAccess(TableReader cluster, TableReader timeouts) {
        Optional<Path> authFile = cluster.text("auth_file", this::path);
        Optional<Map<String, String>> passwords =
                readsFiles ? cluster.text("auth_file", this::passwords) : Optional.empty();
        return new ClientAccess(
                authFile,
                passwords.orElse(Map.of()),
                cluster.flag("allow_shutdown_command"),
                timeouts.number(Schema.CLIENT_IDLE),
                cluster.flag("refused_set_removes"),
                cluster.flag("refuse_flush_all"),
                cluster.flag("plain_version"));
    }

    private Map<String, String> passwords(String name) throws BadValueException {
        try {
            return AuthFile.parse(
                    TextFile.read(path(name)),
                    name,
                    (problem, remedy) -> problems.warn("cluster.auth_file", problem, remedy));
        } catch (ConfigException e) {
            throw new BadValueException(e.getMessage(), AuthFile.REMEDY);
        }
    }

    /**
     * Reads the users of an {@code auth_file}.
     *
     * @param warnings receives a message about each suspicious line
     * @throws ConfigException if the file cannot be read or has a mistake
     */
    public static Map<String, String> loadUsers(Path authFile, Consumer<String> warnings) throws ConfigException {
        try {
            return AuthFile.parse(
                    TextFile.read(authFile),
                    authFile.toString(),
                    (problem, remedy) -> warnings.accept(problem + " " + remedy));
        } catch (BadValueException e) {
            throw TextFile.unreadable(authFile, 0, e.getMessage(), "");
        }
    }

    private static Timeouts timeouts(TableReader table) {
        return new Timeouts(
                table.number(Schema.HEARTBEAT),
                table.number(Schema.ELECTION_MIN),
                table.number(Schema.ELECTION_MAX),
                table.number(Schema.COMMAND),
                table.number(Schema.STOP),
                table.number(Schema.TRASH));
    }

    private Limits limits(TableReader table) {
        long itemMaxBytes = table.number(Schema.ITEM_MAX);
        // the limits that the largest item needs
        Limits least = Limits.of(0, itemMaxBytes, 0, 0, 0, 0, 0, 0, 0, 0);
        Schema.Number uncommitted = Schema.UNCOMMITTED_MAX;
        if (table.has(Schema.UNCOMMITTED_NODE_MAX.name())) {
            if (table.has(uncommitted.name())) {
                problems.warn(
                        uncommitted.key(),
                        "This setting is ignored, because uncommitted_node_max_bytes is there, too.",
                        "Remove one of them.");
            }
            uncommitted = Schema.UNCOMMITTED_NODE_MAX;
        }
        return Limits.of(
                table.number(Schema.MEMORY),
                itemMaxBytes,
                table.number(Schema.MAX_CONNECTIONS),
                table.number(Schema.CLIENT_BUFFERS_MAX, least.clientBuffersMaxBytes()),
                table.number(uncommitted, least.uncommittedMaxBytes()),
                table.number(Schema.SNAPSHOT_LOG),
                table.number(Schema.WAL_MAX),
                (int) table.number(Schema.LOOP_THREADS),
                (int) table.number(Schema.SOCKET_THREADS),
                0);
    }

    private void reportUnknownTables() {
        for (String key : toml.keySet()) {
            TomlPosition position = toml.inputPositionOf(List.of(key));
            problems.standsAt(key, position == null ? 0 : position.line());
            if (!Schema.KEYS.containsKey(key)) {
                String kind = toml.get(List.of(key)) instanceof TomlTable ? "table" : "setting outside of a table";
                problems.error(
                        key,
                        "There is no such " + kind + ".",
                        Nearest.suggestion(
                                key, Schema.KEYS.keySet().stream().sorted().toList()));
            }
        }
    }

    private TableReader table(String name) {
        Object value = toml.get(List.of(name));
        if (value != null && !(value instanceof TomlTable)) {
            problems.error(
                    name, TableReader.describe(value) + " is not a table.", "Begin it with a line [" + name + "].");
        }
        TomlTable table = value instanceof TomlTable found ? found : Toml.parse("");
        return new TableReader(name, name, table, problems);
    }

    /** The nodes, in the order of the file. */
    private List<WrittenNode> nodes() {
        Object value = toml.get(List.of("node"));
        if (value != null && !(value instanceof TomlArray)) {
            problems.error(
                    "node",
                    "This is a single table, not a list of nodes.",
                    "Begin each node with a line [[node]], in double brackets.");
            return List.of();
        }
        if (value == null) {
            problems.error(1, "node", "There are no nodes.", "Begin each node with a line [[node]].");
            return List.of();
        }
        TomlArray array = (TomlArray) value;
        List<WrittenNode> nodes = new ArrayList<>();
        for (int i = 0; i < array.size(); i++) {
            String path = "node[" + (i + 1) + "]";
            problems.nodeStandsAt(path, array.inputPositionOf(i).line());
            if (array.get(i) instanceof TomlTable table) {
                nodes.add(node(path, table));
            } else {
                problems.error(path, TableReader.describe(array.get(i)) + " is not a table.", "Write [[node]].");
            }
        }
        if (array.isEmpty()) {
            problems.error("node", "There are no nodes.", "Begin each node with a line [[node]].");
        }
        return nodes;
    }

    /**
     * Reads one node. Wrong values are reported and replaced as far as possible, so that the rest can be checked, too.
     */
    private WrittenNode node(String path, TomlTable toml) {
        TableReader table = new TableReader("node", path, toml, problems);
        table.require("id", "1");
        table.require("client", "\"127.0.0.1:11211\"");
        table.require("peer", "\"127.0.0.1:12211\"");
        int id = (int) table.number(Schema.NODE_ID);
        HostPort client = table.text("client", HostPort::parse).orElseGet(() -> standIn(path, toml, "client"));
        HostPort peer = table.text("peer", HostPort::parse).orElseGet(() -> standIn(path, toml, "peer"));
        String name = id == Schema.NODE_ID.fallback() ? path : "node" + id;
        Path data = table.text("data", this::path).orElseGet(() -> resolve(Path.of("data", name)));
        Listening listening = new Listening(
                clientAddresses(table, client),
                table.text("peer_listen", HostPort::parse).orElse(peer),
                localSocket(table));
        return new WrittenNode(
                path,
                new NodeConfig(
                        id,
                        client,
                        peer,
                        data,
                        listening,
                        table.text("http", HostPort::parse),
                        table.text("zone", ConfigFile::name),
                        !table.has("leads") || table.flag("leads")));
    }

    /**
     * Returns an address that replaces a wrong or missing address during the other checks. If the host can be read, the
     * replacement has the same host, because other checks need to know which nodes are on the same machine.
     */
    private static HostPort standIn(String path, TomlTable toml, String key) {
        String text = toml.get(List.of(key)) instanceof String written ? written : "";
        return new HostPort(HostPort.hostOf(text).orElse(path), 1);
    }

    private List<HostPort> clientAddresses(TableReader table, HostPort client) {
        String key = "client_listen";
        if (!table.isList(key)) {
            return List.of(table.text(key, HostPort::parse).orElse(client));
        }
        List<HostPort> addresses = table.texts(key, "[\"127.0.0.1:11211\", \"[::1]:11211\"]", HostPort::parse);
        if (addresses.isEmpty() && !table.has("client_socket") && !problems.isWrong(table.path(key))) {
            problems.error(table.path(key), "No client could connect.", "Add an address, or set client_socket.");
        }
        return addresses;
    }

    private Optional<Listening.LocalSocket> localSocket(TableReader table) {
        int mode = table.text("client_socket_mode", ConfigFile::fileMode).orElse(Listening.LocalSocket.DEFAULT_MODE);
        return table.text("client_socket", this::socketPath).map(path -> new Listening.LocalSocket(path, mode));
    }

    private Path socketPath(String text) throws BadValueException {
        Path path = path(text);
        int bytes = path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > Listening.LocalSocket.PATH_MAX_BYTES) {
            throw new BadValueException(
                    path + " has " + bytes + " bytes, and the system binds sockets only up to "
                            + Listening.LocalSocket.PATH_MAX_BYTES + ".",
                    "Use a shorter path, such as \"/run/ringleader/socket\".");
        }
        return path;
    }

    private static int fileMode(String text) throws BadValueException {
        if (!FILE_MODE.matcher(text).matches()) {
            throw new BadValueException(
                    "\"" + text + "\" is no file mode.", "Write three octal digits, such as \"770\".");
        }
        return Integer.parseInt(text, 8);
    }

    private Path resolve(Path directory) {
        return file.toAbsolutePath().resolveSibling(directory).normalize();
    }

    private Path path(String text) throws BadValueException {
        String remedy = "Write a path, such as \"data/node1\"; a relative one starts at the directory of this file.";
        if (text.isBlank()) {
            throw new BadValueException("It is empty.", remedy);
        }
        try {
            Path path = Path.of(text);
            if (isForShell(path)) {
                throw new BadValueException(
                        "\"" + text
                                + "\" would be a new directory with this name: only a shell replaces ~ and variables.",
                        "Write the whole path, such as \"/var/lib/ringleader\".");
            }
            return resolve(path);
        } catch (InvalidPathException e) {
            throw new BadValueException(
                    "\"" + text + "\" is not a path in the character set of this process, "
                            + System.getProperty("sun.jnu.encoding") + ": " + e.getReason() + ".",
                    "For letters beyond ASCII, start it with LC_ALL=C.UTF-8.");
        }
    }

    /**
     * Whether the path has a part that only a shell would replace, such as {@code ~}. Returns false if there really is
     * a directory with the name {@code ~}, because a node may have its data there.
     */
    private boolean isForShell(Path path) {
        Path named = null;
        for (Path part = path; part != null && SHELL.matcher(part.toString()).find(); part = part.getParent()) {
            named = part;
        }
        return named != null && !TextFile.exists(resolve(named));
    }

    private static String name(String text) throws BadValueException {
        if (!NAME.matcher(text).matches()) {
            throw new BadValueException(
                    "\"" + text + "\" is not a name.",
                    "Use 1 to 64 letters, digits, dots, dashes and underscores, the first a letter or digit.");
        }
        return text;
    }

    /**
     * Checks the name of a cluster or a zone.
     *
     * @throws IllegalArgumentException if the name is not valid
     */
    static void requireName(String text) {
        try {
            name(text);
        } catch (BadValueException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static ReadPolicy.Mode readMode(String text) throws BadValueException {
        return switch (text) {
            case "index" -> ReadPolicy.Mode.INDEX;
            case "lease" -> ReadPolicy.Mode.LEASE;
            case "local" -> ReadPolicy.Mode.LOCAL;
            default ->
                throw new BadValueException(
                        "There are no \"" + text + "\" reads.", "Write \"index\", \"local\" or \"lease\".");
        };
    }

    private static Layout layout(String text) throws BadValueException {
        for (Layout layout : Layout.values()) {
            if (layout.word().equals(text)) {
                return layout;
            }
        }
        throw new BadValueException("There is no placement \"" + text + "\".", "Write \"spread\" or \"copysets\".");
    }

    private static String secret(String text) throws BadValueException {
        if (text.length() < SECRET_MIN_LENGTH) {
            // the message does not contain the secret, because errors may be logged
            throw new BadValueException(
                    "It has only " + text.length() + " characters.",
                    "Use at least " + SECRET_MIN_LENGTH + " random ones.");
        }
        return text;
    }
}
