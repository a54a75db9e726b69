package io.ringleader.cli.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.cli.importer.ItemReader.Found;
import io.ringleader.config.HostPort;
import io.ringleader.store.item.ItemRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads the same items from many releases of memcached, as {@code ringleader import} does. The answers were recorded
 * from real servers. To add a release, start an empty memcached, and run this test with
 * {@code -Drecord.from=127.0.0.1:PORT -Drecord.as=NAME}.
 */
class RecordedMemcachedTest {
    private static final Path RECORDINGS = Path.of("src/test/resources/memcached-releases");
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");
    private static final String CYRILLIC = new String("\u0445".getBytes(UTF_8), ISO_8859_1);
    private static final String LONG_BINARY = " " + "k".repeat(249);

    private final ImportTally tally = new ImportTally();

    static Stream<Path> recordings() throws IOException {
        try (Stream<Path> files = Files.list(RECORDINGS)) {
            return files.sorted().toList().stream();
        }
    }

    private static void fill(NodeTarget target) throws IOException {
        try (NodeConnection text = new NodeConnection(target, Optional.empty(), 5_000);
                NodeConnection binary = new NodeConnection(target, Optional.empty(), 5_000)) {
            text.ask("set forever 4294967295 0 4\r\nx\r\ny");
            text.ask("set hour 7 3600 0\r\n");
            text.ask("set " + CYRILLIC + "+% 0 0 1\r\nx");
            for (String key : List.of("a b", LONG_BINARY)) {
                ByteBuffer set = ByteBuffer.allocate(33 + key.length());
                set.putShort(0, (short) 0x8001)
                        .putShort(2, (short) key.length())
                        .put(4, (byte) 8);
                set.putInt(8, 9 + key.length()).putInt(24, 3).put(32, (key + "z").getBytes(ISO_8859_1));
                binary.send(set.array());
                binary.exactly(24);
            }
            if (Memcached.at(target).isSince(1, 6, 0)) {
                text.ask("set stale 0 0 1\r\nx");
                text.ask("md stale I");
                text.ask("mg placeholder N3600");
            }
        }
    }

    /** Returns flags, time to live and value by key, or the reason why the item is left out. */
    private Map<String, String> read(Memcached memcached) throws Exception {
        List<ItemRecord> listed = new ArrayList<>();
        new MemcachedKeys(memcached, tally, 20).list((item, bytes, done, all) -> listed.add(item));
        Map<String, String> items = new TreeMap<>();
        try (MemcachedValues values = new MemcachedValues(memcached)) {
            List<Found> found = values.read(listed);
            for (int i = 0; i < found.size(); i++) {
                items.put(new String(listed.get(i).key(), ISO_8859_1), text(found.get(i)));
            }
        }
        return items;
    }

    private static String text(Found found) {
        ItemRecord item = found.item();
        if (item == null) {
            return found.leftOut();
        }
        long hours = Math.round((item.expiresAtMillis() - System.currentTimeMillis()) / 3_600_000.0);
        return Integer.toUnsignedString(item.flags()) + "|"
                + (item.expiresAtMillis() == ItemRecord.NEVER ? "never" : hours + " h") + "|"
                + new String(item.value(), ISO_8859_1);
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void everyItemIsReadOrLeftOutWithAReason(Path recording) throws Exception {
        Map<String, String> answers = load(recording);
        try (ScriptedServer server = new ScriptedServer(answers::get, "")) {
            Memcached memcached = Memcached.at(server.target());
            Map<String, String> expected =
                    new TreeMap<>(Map.of("forever", "4294967295|never|x\r\ny", "hour", "7|1 h|", "a b", "3|never|z"));
            expected.put(CYRILLIC + "+%", "0|never|x");
            expected.put(LONG_BINARY, "3|never|z");
            if (memcached.isSince(1, 6, 0)) {
                expected.put("stale", "marked as stale");
                expected.put("placeholder", "empty until a client that has sent \"mg N\" stores the value");
            }

            assertThat(read(memcached)).isEqualTo(expected);
            assertThat(tally.isComplete()).as("%s", tally).isTrue();
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "record.from", matches = ".+")
    void aRealMemcachedIsRecorded() throws Exception {
        String from = System.getProperty("record.from");
        NodeTarget real = new NodeTarget(0, from, HostPort.of(from).toDial());
        fill(real);
        Map<String, String> answers = new LinkedHashMap<>();
        try (ScriptedServer server =
                new ScriptedServer(request -> answers.computeIfAbsent(request, first -> ask(real, request)), "")) {
            assertThat(read(Memcached.at(server.target()))).containsKey("forever");
        }
        StringBuilder text = new StringBuilder("# Recorded by RecordedMemcachedTest from a real memcached. A request"
                + " follows \">\". %0a is the byte 0x0a.\n");
        answers.forEach((request, answer) -> text.append("> " + escaped(request) + "\n" + escaped(answer) + "\n"));
        Files.writeString(RECORDINGS.resolve(System.getProperty("record.as") + ".txt"), text);
    }

    /** Returns all bytes that the server sends until it is quiet. */
    private static String ask(NodeTarget real, String request) {
        try (NodeConnection connection = new NodeConnection(real, Optional.empty(), 5_000)) {
            connection.send(request.charAt(0) == ScriptedServer.BINARY ? request : request + "\r\n");
            StringBuilder answer = new StringBuilder();
            while (!connection.isQuiet(300)) {
                answer.append(new String(connection.exactly(1), ISO_8859_1));
            }
            return answer.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String escaped(String bytes) {
        return bytes.chars()
                .mapToObj(b -> b < ' ' || b > '~' || b == '%' ? "%%%02x".formatted(b) : Character.toString(b))
                .collect(Collectors.joining());
    }

    private static String unescaped(String line) {
        return ESCAPE.matcher(line)
                .replaceAll(hex -> Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(hex.group(1)))));
    }

    private static Map<String, String> load(Path recording) throws IOException {
        List<String> lines = Files.readAllLines(recording);
        Map<String, String> answers = new LinkedHashMap<>();
        for (int i = 1; i < lines.size(); i += 2) {
            answers.put(unescaped(lines.get(i).substring("> ".length())), unescaped(lines.get(i + 1)));
        }
        return answers;
    }
}
