package io.ringleader.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;

/** Reads a configuration file. Any thread may call it; it blocks on the disk. */
public final class ConfigFile {
    /** Finds what a shell would replace in a path: {@code ~}, {@code ~ann}, {@code $HOME} and <code>${HOME}</code>. */
    private static final Pattern SHELL = Pattern.compile("^~|\\$\\{?[A-Za-z_]");

    /** Finds a setting whose value begins without a quotation mark. */
    private static final Pattern UNQUOTED = Pattern.compile("[^=]+=\\s*[^\\s\"'\\[]");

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
        return Setting.toToml(text);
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
            String remedy = UNQUOTED.matcher(line).lookingAt() ? "Put a text in quotes." : "";
            problems.error(number, "", withoutQuotation(error) + ".", remedy);
        } else {
            problems.error(number, "", oddity, "Type this character again on the keyboard.");
        }
    }

    /** Returns the message of the parser, with a column in place of the text that it quotes. That text may be a secret. */
    private static String withoutQuotation(TomlParseError error) {
        String column = " in column " + error.position().column();
        return error.getMessage()
                .replaceFirst("(?s)^Unexpected (?!end of ).*, expected ", "Unexpected text" + column + ", expected ")
                .replaceFirst("(?s)^(Invalid [a-z ]*[a-z])(:| ').*", "$1" + column);
    }

    private ClusterConfig read() throws ConfigException {
        List<String> tables = Schema.ALL.stream().map(Setting::table).distinct().toList();
        reportUnknownTables(tables);
        Settings settings = Settings.NONE;
        for (String name : tables) {
            settings = readTable(name, settings);
        }
        List<WrittenNode> nodes = nodes();
        ClusterConfig config = new ClusterConfig(
                settings,
                settings.has(Schema.AUTH_FILE) && readsFiles ? passwords(settings.get(Schema.AUTH_FILE)) : Map.of(),
                Limits.of(settings),
                nodes.stream()
                        .map(WrittenNode::node)
                        .sorted(Comparator.comparingInt(NodeConfig::id))
                        .toList(),
                List.of());
        new Checks(config, nodes, problems).run();
        problems.throwIfAny();
        return config.withWarnings(problems.warnings());
    }

    private Settings readTable(String name, Settings earlier) {
        TableReader table = table(name);
        Settings settings = earlier;
        for (Setting<?> setting : Schema.ALL) {
            settings = setting.table().equals(name) ? settings.withRead(setting, table) : settings;
        }
        if (name.equals(Schema.NAME.table())) {
            table.require(Schema.NAME.name(), "\"demo\"");
        } else if (name.equals(Schema.UNCOMMITTED.table())) {
            settings = withFormerName(settings, table);
        }
        table.reportUnknownKeys();
        return settings;
    }

    private Settings withFormerName(Settings settings, TableReader limits) {
        Optional<Long> bytes = Schema.UNCOMMITTED_OF_NODE.read(limits);
        if (bytes.isPresent() && settings.has(Schema.UNCOMMITTED)) {
            problems.warn(
                    Schema.UNCOMMITTED.key(),
                    "This setting is ignored, because uncommitted_node_max_bytes is there, too.",
                    "Remove one of them.");
        }
        return bytes.map(value -> settings.with(Schema.UNCOMMITTED, value)).orElse(settings);
    }

    private Map<String, String> passwords(String authFile) {
        String key = Schema.AUTH_FILE.key();
        try {
            return AuthFile.parse(
                    AuthFile.read(Path.of(authFile)),
                    toml.getString(key),
                    (problem, remedy) -> problems.warn(key, problem, remedy));
        } catch (ConfigException e) {
            problems.error(key, e.getMessage(), AuthFile.REMEDY);
        } catch (BadValueException e) {
            problems.error(key, e.problem, e.remedy);
        }
        return Map.of();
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
                    AuthFile.read(authFile),
                    authFile.toString(),
                    (problem, remedy) -> warnings.accept(problem + " " + remedy));
        } catch (BadValueException e) {
            throw TextFile.unreadable(authFile, 0, e.getMessage(), "");
        }
    }

    private void reportUnknownTables(List<String> ofSettings) {
        List<String> known =
                Stream.concat(ofSettings.stream(), Stream.of("node")).sorted().toList();
        for (String key : toml.keySet()) {
            problems.standsAt(key, lineOf(toml, key));
            if (!known.contains(key)) {
                String kind = toml.get(List.of(key)) instanceof TomlTable ? "table" : "setting outside of a table";
                problems.error(key, "There is no such " + kind + ".", Nearest.suggestion(key, known));
            }
        }
    }

    private static int lineOf(TomlTable table, String key) {
        TomlPosition position = table.inputPositionOf(List.of(key));
        return position == null ? 0 : position.line();
    }

    private TableReader table(String name) {
        Object value = toml.get(List.of(name));
        if (value != null && !(value instanceof TomlTable)) {
            problems.error(
                    name, TableReader.describe(value) + " is not a table.", "Begin it with a line [" + name + "].");
        }
        return reader(name, value instanceof TomlTable found ? found : Toml.parse(""));
    }

    private TableReader reader(String place, TomlTable table) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (String key : table.keySet()) {
            problems.standsAt(place + "." + key, lineOf(table, key));
            Object value = table.get(List.of(key));
            values.put(key, value instanceof TomlArray array ? array.toList() : value);
        }
        return new TableReader(place, values, problems, this::path);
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
        TableReader table = reader(path, toml);
        table.require("id", "1");
        table.require("client", "\"127.0.0.1:11211\"");
        table.require("peer", "\"127.0.0.1:12211\"");
        int id = Schema.NODE_ID.read(table).orElse(0L).intValue();
        HostPort client = table.text("client", HostPort::parse).orElseGet(() -> standIn(path, toml, "client"));
        HostPort peer = table.text("peer", HostPort::parse).orElseGet(() -> standIn(path, toml, "peer"));
        String name = id == 0 ? path : "node" + id;
        Path data = table.path("data").orElseGet(() -> resolve(Path.of("data", name)));
        Listening listening = new Listening(
                clientAddresses(table, client),
                table.text("peer_listen", HostPort::parse).orElse(peer),
                localSocket(table));
        NodeConfig node = new NodeConfig(
                id,
                client,
                peer,
                data,
                listening,
                table.text("http", HostPort::parse),
                table.text("zone", Texts::name),
                table.flag("leads").orElse(true));
        table.reportUnknownKeys();
        return new WrittenNode(path, node);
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
        List<HostPort> addresses = table.texts(key, "[\"127.0.0.1:11211\", \"[::1]:11211\"]", HostPort::parse)
                .orElseThrow();
        if (addresses.isEmpty() && !table.has("client_socket") && !problems.isWrong(table.placeOf(key))) {
            problems.error(table.placeOf(key), "No client could connect.", "Add an address, or set client_socket.");
        }
        return addresses;
    }

    private Optional<Listening.LocalSocket> localSocket(TableReader table) {
        int mode = table.text("client_socket_mode", Texts::fileMode).orElse(Listening.LocalSocket.DEFAULT_MODE);
        return table.text("client_socket", text -> Texts.socketPath(path(text)))
                .map(path -> new Listening.LocalSocket(path, mode));
    }

    private Path resolve(Path directory) {
        return file.toAbsolutePath().resolveSibling(directory).normalize();
    }

    private Path path(String text) throws BadValueException {
        String remedy = "Write a path, such as \"data/node1\"; a relative one starts at the directory of this file.";
        if (text.isBlank()) {
            throw new BadValueException("It is empty.", remedy);
        }
        String shown = text.replaceFirst("(?s):.*", ":..."); // an auth_file may have user:password in place of its path
        try {
            Path path = Path.of(text);
            if (isForShell(path)) {
                throw new BadValueException(
                        "\"" + shown
                                + "\" would be a new directory with this name: only a shell replaces ~ and variables.",
                        "Write the whole path, such as \"/var/lib/ringleader\".");
            }
            return resolve(path);
        } catch (InvalidPathException e) {
            throw new BadValueException(
                    "\"" + shown + "\" is not a path in the character set of this process, "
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
}
