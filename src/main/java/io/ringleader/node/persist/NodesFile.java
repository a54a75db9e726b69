package io.ringleader.node.persist;

import static io.ringleader.invariant.Invariant.audit;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.net.peer.LogEnd;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Disk;
import io.ringleader.store.command.CachePrefixes;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Formatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of the file {@code nodes}: what a node remembers about itself and the other nodes. Only this class knows
 * the text of the file, see storage/README.md. Unknown lines are ignored. Any thread may use this class.
 *
 * @param memory by node: how many bytes it has for items
 * @param log the id of the log that this node's incarnation writes; empty before the node belongs to a cluster
 * @param caches empty once the cluster has settings
 * @param isConfirmed whether the configuration file has once matched the ring in force
 * @param directory the id of the data directory; empty before release 0.6.0
 */
public record NodesFile(
        List<Address> addresses,
        Map<Integer, Long> memory,
        List<LogEnd> logEnds,
        Optional<Long> log,
        List<Caches> caches,
        boolean isConfirmed,
        boolean actsAsCopy,
        Optional<Long> directory) {
    public static final String NAME = "nodes";

    private static final String NOT_CONFIRMED = "the ring has not confirmed the configuration file\n";
    private static final String AS_COPY = "this node acts as a copy\n";
    private static final String NODE = "node (\\d{1,5})";
    private static final String NUMBER = "(\\d{1,18})";
    private static final String ID = "(\\p{XDigit}{16})";
    private static final Pattern ADDRESS = pattern(NODE + " incarnation " + NUMBER + " at (\\S+)");
    private static final Pattern MEMORY = pattern(NODE + " has memory for " + NUMBER + " bytes of items");
    private static final Pattern LOG_END =
            pattern(NODE + " has written log " + ID + " to segment " + NUMBER + " salt " + ID + " offset " + NUMBER);
    private static final Pattern LOG = pattern("this incarnation writes log " + ID);
    private static final Pattern CACHES =
            pattern(NODE + " incarnation " + NUMBER + " caches((?: \"\\S*\")*)(?: keeps(.*))?");
    private static final Pattern DIRECTORY = pattern("this is directory " + ID);
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");

    /** Where the newest known process of a node listens for other nodes. */
    public record Address(int node, long incarnation, String hostPort) {}

    /** The prefixes in the configuration file of one process of a node. */
    public record Caches(int node, long incarnation, CachePrefixes prefixes) {}

    /** A missing or damaged file counts as empty, because the other nodes send its content again. */
    public static NodesFile read(Disk disk) throws IOException {
        return parse(disk.exists(NAME) ? CheckedText.read(disk, NAME).orElse("") : "");
    }

    static NodesFile parse(String text) {
        Map<Integer, Long> memory = new TreeMap<>();
        find(MEMORY, text).forEach(line -> memory.put(node(line), number(line, 2)));
        return new NodesFile(
                find(ADDRESS, text)
                        .map(line -> new Address(node(line), number(line, 2), line.group(3)))
                        .toList(),
                memory,
                logEndsIn(text),
                find(LOG, text).map(line -> id(line, 1)).findFirst(),
                find(CACHES, text).map(NodesFile::cachesIn).toList(),
                !text.contains(NOT_CONFIRMED),
                text.contains(AS_COPY),
                find(DIRECTORY, text).map(line -> id(line, 1)).findFirst());
    }

    /** Returns the log ends in the text of a file, even if other lines are damaged. */
    public static List<LogEnd> logEndsIn(String text) {
        return find(LOG_END, text)
                .map(line -> new LogEnd(id(line, 2), number(line, 3), id(line, 4), number(line, 5)))
                .toList();
    }

    private static Caches cachesIn(MatchResult line) {
        List<String> kept = unquoted(Objects.toString(line.group(4), ""));
        return new Caches(node(line), number(line, 2), new CachePrefixes(unquoted(line.group(3)), kept));
    }

    /** Replaces the file durably. */
    public void write(Disk disk) throws IOException {
        audit(() -> parse(text()).text().equals(text()), "the next start can read each line of the file nodes");
        CheckedText.replace(disk, NAME, text());
    }

    String text() {
        // Other locales may write Arabic digits, which the patterns do not match.
        Formatter out = new Formatter(Locale.ROOT).format("ringleader nodes, format 1\n");
        for (Address each : addresses) {
            out.format("node %d incarnation %d at %s\n", each.node, each.incarnation, each.hostPort);
        }
        memory.forEach((node, bytes) -> out.format("node %d has memory for %d bytes of items\n", node, bytes));
        for (LogEnd logEnd : logEnds) {
            out.format(
                    "node %d has written log %016x to segment %d salt %016x offset %d\n",
                    logEnd.node(), logEnd.log(), logEnd.segment(), logEnd.salt(), logEnd.offset());
        }
        log.ifPresent(id -> out.format("this incarnation writes log %016x\n", id));
        for (Caches each : caches) {
            String kept = quoted(each.prefixes.keptTexts());
            String prefixes = quoted(each.prefixes.texts()) + (kept.isEmpty() ? "" : " keeps" + kept);
            out.format("node %d incarnation %d caches%s\n", each.node, each.incarnation, prefixes);
        }
        out.format("%s%s", isConfirmed ? "" : NOT_CONFIRMED, actsAsCopy ? AS_COPY : "");
        directory.ifPresent(id -> out.format("this is directory %016x\n", id));
        return out.toString();
    }

    private static Pattern pattern(String line) {
        return Pattern.compile("^" + line + "$", Pattern.MULTILINE);
    }

    private static Stream<MatchResult> find(Pattern line, String text) {
        return line.matcher(text).results();
    }

    private static int node(MatchResult line) {
        return Integer.parseInt(line.group(1));
    }

    private static long number(MatchResult line, int group) {
        return Long.parseLong(line.group(group));
    }

    private static long id(MatchResult line, int group) {
        return HexFormat.fromHexDigitsToLong(line.group(group));
    }

    private static List<String> unquoted(String words) {
        return QUOTED.matcher(words)
                .results()
                .map(quoted -> URLDecoder.decode(quoted.group(1), UTF_8))
                .toList();
    }

    private static String quoted(List<String> texts) {
        return texts.stream()
                .map(text -> " \"" + URLEncoder.encode(text, UTF_8) + '"')
                .collect(Collectors.joining());
    }
}
