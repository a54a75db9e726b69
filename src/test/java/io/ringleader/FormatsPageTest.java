package io.ringleader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that docs/formats.md and the pages beside the codecs list every code that the sources define. */
class FormatsPageTest {
    private static final Pattern CONSTANT =
            Pattern.compile("(?m)^    (?:public |private )?static final (?:byte|int) ([A-Z_]+) = (\\d+);");
    private static final Path PACKAGES = Path.of("src/main/java/io/ringleader");

    /** The codes that a source defines, with their names. */
    private static Map<Integer, String> constants(String source) throws IOException {
        Map<Integer, String> constants = new TreeMap<>();
        Matcher matcher = CONSTANT.matcher(Files.readString(PACKAGES.resolve(source)));
        while (matcher.find()) {
            constants.put(Integer.parseInt(matcher.group(2)), matcher.group(1));
        }
        return constants;
    }

    /** The rows of the tables below a heading, up to the next heading. */
    private static String tables(Path file, String heading) throws IOException {
        String page = "\n" + Files.readString(file) + "\n#";
        int from = page.indexOf("\n" + heading + "\n");
        assertThat(from).as("the heading " + heading).isNotNegative();
        int to = page.indexOf("\n#", from + heading.length() + 1);
        return page.substring(from, to);
    }

    @Test
    void thePageHasEveryOperation() throws IOException {
        String tables = tables(PACKAGES.resolve("store/README.md"), "## Command");
        String operations = tables.substring(tables.indexOf("\n| op | code |"), tables.indexOf("\n| option | bit |"));
        Map<Integer, String> codes = new TreeMap<>();
        Matcher rows = Pattern.compile("(?m)^\\| ([A-Z_, ]+) \\| ([0-9]+(?:, [0-9]+| to [0-9]+)*) \\|")
                .matcher(operations);
        while (rows.find()) {
            int code = Integer.parseInt(rows.group(2).replaceAll("\\D.*", ""));
            for (String name : rows.group(1).split(", ")) {
                codes.put(code++, name);
            }
        }
        assertThat(codes).isEqualTo(constants("store/command/Op.java"));
    }

    @Test
    void thePageHasEveryResult() throws IOException {
        String tables = tables(PACKAGES.resolve("store/README.md"), "## Results");
        constants("store/command/Result.java")
                .forEach((code, name) -> assertThat(tables).contains("| " + name + " | " + code + " |"));
    }

    @Test
    void thePageHasEveryRecordOfTheLog() throws IOException {
        String tables = tables(Path.of("docs/formats.md"), "#### Record: at a multiple of 8, from offset 4096");
        Matcher types = Pattern.compile("static final byte ([A-Z_]+) = (\\d+);")
                .matcher(Files.readString(PACKAGES.resolve("storage/wal/RecordFormat.java")));
        while (types.find()) {
            assertThat(tables).contains("| " + types.group(2) + " | `" + types.group(1) + "` |");
        }
    }

    @Test
    void thePageHasEveryMessageBetweenNodes() throws IOException {
        String tables = tables(PACKAGES.resolve("node/peer/README.md"), "# Between nodes: messages");
        Map<Integer, String> kinds = constants("node/peer/PeerCodec.java");
        kinds.putAll(constants("gateway/BatchCodec.java"));
        kinds.putAll(constants("raft/MessageCodec.java"));
        kinds.forEach((code, name) -> assertThat(tables).as(name).contains("\n| " + code + " | "));
    }
}
