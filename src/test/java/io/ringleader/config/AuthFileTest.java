package io.ringleader.config;

import static io.ringleader.Failures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuthFileTest {
    private static final String CONFIG = """
            [cluster]
            name = "demo"
            replicas = 1
            auth_file = "users.txt"
            allow_shutdown_command = true
            [[node]]
            id = 1
            client = "127.0.0.1:11211"
            peer = "127.0.0.1:12211"
            """;

    @TempDir
    private Path directory;

    private ClusterConfig load(String users) throws IOException, ConfigException {
        if (users != null) {
            Files.writeString(directory.resolve("users.txt"), users);
        }
        return ConfigFile.load(Files.writeString(directory.resolve("demo.toml"), CONFIG));
    }

    @Test
    void usersAreReadFromAFileBesideTheConfiguration() throws Exception {
        ClusterConfig config = load("ann:apple\nbob:with:colon and space\r\n");
        assertThat(config.get(Schema.AUTH_FILE))
                .isEqualTo(directory.resolve("users.txt").toString());
        assertThat(config.passwords()).isEqualTo(Map.of("ann", "apple", "bob", "with:colon and space"));
        assertThat(config.get(Schema.SHUTDOWN_COMMAND)).isTrue();
        assertThat(config.toString()).doesNotContain("apple", "ann", "colon");
    }

    @Test
    void blankLinesAreLeftOut() throws Exception {
        assertThat(load("\n  \nann:apple\n\n").passwords()).containsOnlyKeys("ann");
    }

    @Test
    void aLineThatBeginsWithAHashIsAComment() throws Exception {
        ClusterConfig config = load("# users: one\n  #indented\nann:app#le\n");
        assertThat(config.passwords()).isEqualTo(Map.of("ann", "app#le"));
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void aCommentIsNoUser() throws Exception {
        assertThat(load("ann:apple\n#bob:pear\n").passwords()).containsOnlyKeys("ann");
    }

    @Test
    void aSpaceBeforeAPasswordIsAWarning() throws Exception {
        ClusterConfig config = load("carl: pear\n");
        assertThat(config.passwords()).containsEntry("carl", " pear");
        assertThat(ConfigFileTest.warningOf(config)).contains("Line 1 of users.txt has a space after the colon.");
    }

    @Test
    void aSpaceBehindAPasswordIsAWarning() throws Exception {
        ClusterConfig config = load("ann:apple\nbob:pear \n");
        assertThat(config.passwords()).containsEntry("bob", "pear ");
        assertThat(ConfigFileTest.warningOf(config))
                .contains(
                        "cluster.auth_file: Line 2 of users.txt: It has a typographic or invisible character, or a space")
                .doesNotContain("pear");
    }

    @Test
    void withoutAFileNobodyNeedsToLogIn() throws Exception {
        String text = CONFIG.replaceAll("(auth_file|allow_shutdown).*\n", "");
        assertThat(ConfigFile.parse(text, directory.resolve("demo.toml"))
                        .settings()
                        .find(Schema.AUTH_FILE))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "secret\n", ":secret\n", "secret:\n", "ann:secret\nann:x\n", "a n:secret\n"})
    void aMalformedFileIsReportedWithoutItsContent(String users) {
        assertThatThrownBy(() -> load(users))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("cluster.auth_file")
                .hasMessageContaining("users.txt")
                .hasMessageNotContaining("secret");
    }

    @Test
    void aMissingFileIsAProblem() {
        assertFails(() -> load(null), ConfigException.class, "users.txt: There is no such file.");
    }
}
