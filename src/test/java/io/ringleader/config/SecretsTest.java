package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    private static final String SECRET = "7f3a9c1e5b2d8f604a1c3e5d7b9f0a2c";
    private static final String NODE = """

        [[node]]
        id = 1
        client = "127.0.0.1:11211"
        peer = "127.0.0.1:12211"
        """;

    private static ClusterConfig parse(String lines) throws ConfigException {
        return ConfigFile.load("[cluster]\nname = \"shop\"\nreplicas = 1\n" + lines + NODE, Path.of("/shop.toml"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "peer_secret = %s",
                "peer_secret = a%s",
                "peer_secret = 1.5e%s",
                "peer_secret = 2024-01-%s",
                "peer_secret = x+%s/==",
                "peer_secret = \"%s",
                "peer_secret = %s\"",
                "peer_secret = \"a\"%s\"",
                "peer_secret = \"\\%s\"",
                "peer_secret = \"a\n%s\"",
                "peer_secret = \u201c%s\u201d",
                "peer_secret = [\"%s\"]",
                "peer_secret =\n\"%s\"",
                "peer_secret: %s",
                "peer_secret \"%s\"",
                "peer_secrets = \"%s\"",
                "previous_peer_secret = %s",
                "ann:%s",
                "[[node]]\npeer = \"a:1:ann:%s\"",
                "auth_file = \"ann:%s\"",
                "auth_file = \"ann:$a%s\"",
                "auth_file = \"ann:\\u0000%s\"",
                "[[node]]\nclient = \"memcached://ann:%s@a:1\""
            })
    void noMessageShowsAPartOfASecret(String line) {
        assertThatThrownBy(() -> parse(line.formatted(SECRET)))
                .isInstanceOf(ConfigException.class)
                .message()
                .doesNotContain("f3a", "2d8f", "0a2c");
    }

    @Test
    void aSecretWithoutQuotesGetsItsPlaceAndTheRemedy() {
        assertThatThrownBy(() -> parse("peer_secret = a" + SECRET))
                .hasMessageContainingAll("shop.toml:4: Unexpected text in column 15", "Put a text in quotes.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${RINGLEADER_PEER_SECRET}",
                "${PEER_SECRET:?is missing}",
                "$RINGLEADER_PEER_SECRET",
                "$(openssl rand -hex 32)",
                "`openssl rand -hex 32`",
                "{{ vault_peer_secret }}",
                "${{ secrets.PEER }}",
                "<%= @peer_secret %>",
                "%RINGLEADER_SECRET%",
                "<your secret here>",
                "a long random string that all nodes share"
            })
    void aPlaceholderIsNoSecret(String text) {
        assertThatThrownBy(() -> parse("peer_secret = \"" + text + "\""))
                .hasMessageContainingAll("cluster.peer_secret: It is a placeholder", "openssl", "previous_peer_secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$x7Kq2LmP9vRt4WbZ", "a${x}7Kq2LmP9vRt4W", "<7Kq2LmP9vRt4WbZ>", "$2b$12$7Kq2LmP9vRt4W"})
    void aRandomSecretMayHaveTheCharactersOfPlaceholders(String text) throws ConfigException {
        assertThat(parse("peer_secret = \"" + text + "\"").peerSecret()).contains(text);
    }

    @Test
    void aPlaceholderMayBeThePreviousSecret() throws ConfigException {
        ClusterConfig config =
                parse("peer_secret = \"" + SECRET + "\"\nprevious_peer_secret = \"${RINGLEADER_PEER_SECRET}\"");
        assertThat(config.peerSecrets()).containsExactly(SECRET, "${RINGLEADER_PEER_SECRET}");
        assertThat(ConfigFileTest.warningOf(config)).contains("Delete this line");
    }

    @Test
    void aPlaceholderIsNoPassword() {
        assertThatThrownBy(() -> AuthFile.parse("ann:${PASSWORD}\n", "users", (problem, remedy) -> {}))
                .hasMessageContaining("Line 1 of users has a placeholder");
    }
}
