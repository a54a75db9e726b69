package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests configuration files with the unusual characters that editors, Windows and web pages leave in them. */
class TextFileTest {
    private static final String CONFIG = """
            [cluster]
            name = "shop" # gr\u00fcn
            replicas = 1
            [[node]]
            id = 1
            client = "127.0.0.1:11211"
            peer = "127.0.0.1:12211"
            """;

    @TempDir
    Path directory;

    private ClusterConfig load(String text, Charset charset, int... mark) throws IOException, ConfigException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int b : mark) {
            bytes.write(b);
        }
        bytes.write(text.getBytes(charset));
        return ConfigFile.load(Files.write(directory.resolve("shop.toml"), bytes.toByteArray()));
    }

    private ClusterConfig load(String text) throws IOException, ConfigException {
        return load(text, StandardCharsets.UTF_8);
    }

    @Test
    void aByteOrderMarkIsLeftOut() throws Exception {
        assertThat(load(CONFIG, StandardCharsets.UTF_8, 0xef, 0xbb, 0xbf).name())
                .isEqualTo("shop");
        assertThat(load(CONFIG, StandardCharsets.UTF_16LE, 0xff, 0xfe).name()).isEqualTo("shop");
        assertThat(load(CONFIG, StandardCharsets.UTF_16BE, 0xfe, 0xff).name()).isEqualTo("shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r", "\r\n", " \t\r\n"})
    void theLineEndsOfAnySystemAreRead(String lineEnd) throws Exception {
        assertThat(load(CONFIG.replace("\n", lineEnd)).name()).isEqualTo("shop");
        assertThat(load(CONFIG.replace("\n", lineEnd).stripTrailing()).name()).isEqualTo("shop");
    }

    @Test
    void anotherEncodingIsNamedWithItsLine() {
        assertThatThrownBy(() -> load(CONFIG, StandardCharsets.ISO_8859_1))
                .hasMessageContaining("shop.toml:2: The byte fc is not UTF-8.")
                .hasMessageContaining("Save the file as UTF-8.");
        assertThatThrownBy(() -> load(CONFIG, StandardCharsets.UTF_16LE))
                .hasMessageContaining("shop.toml:1: There is a zero byte");
    }

    @ParameterizedTest
    @CsvSource({
        "name = \u201cshop\u201d, LEFT DOUBLE QUOTATION MARK (U+201C)",
        "'name = \"shop\u201d', RIGHT DOUBLE QUOTATION MARK (U+201D)",
        "'name\u00a0= \"shop\"', NO-BREAK SPACE (U+00A0)",
        "'name = \"shop\u200b\"', ZERO WIDTH SPACE (U+200B)",
    })
    void aCharacterFromAWebPageIsNamedWithItsLine(String line, String character) {
        assertThatThrownBy(() -> load(CONFIG.replaceFirst("name = .*", line)))
                .hasMessageContaining("shop.toml:2: ")
                .hasMessageContaining("It has a " + character + ".");
    }

    @Test
    void aSpaceThatBelongsToAPathIsAWarning() throws Exception {
        ClusterConfig config = load(CONFIG + "data = \"/srv/data \"");
        assertThat(config.nodes().get(0).data()).hasToString("/srv/data ");
        assertThat(ConfigFileTest.warningOf(config))
                .contains("shop.toml:8: node[1].data: It has a space at its beginning or end.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/data", "~", "$HOME/data", "/srv/${USER}/data"})
    void aPathForAShellIsRefused(String path) {
        assertThatThrownBy(() -> load(CONFIG + "data = \"" + path + "\""))
                .hasMessageContaining("shop.toml:8: node[1].data: \"" + path + "\" would be a new directory");
    }

    @Test
    void aDirectoryWithTheNameOfAVariableStaysInUse() throws Exception {
        Files.createDirectory(directory.resolve("$HOME"));
        assertThat(load(CONFIG + "data = \"$HOME/data\"").nodes().get(0).data())
                .isEqualTo(directory.resolve("$HOME/data"));
    }

    @Test
    void aSocketPathThatTheSystemCannotBindIsRefused() throws Exception {
        String longest = "/" + "s".repeat(101);
        assertThat(load(CONFIG + "client_socket = \"" + longest + "\"").warnings())
                .isEmpty();
        assertThatThrownBy(() -> load(CONFIG + "client_socket = \"" + longest + "s\""))
                .hasMessageContaining("node[1].client_socket")
                .hasMessageContaining("has 103 bytes, and the system binds sockets only up to 102.");
    }
}
