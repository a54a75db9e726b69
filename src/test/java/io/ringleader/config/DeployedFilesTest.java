package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the files in {@code deploy} agree with the program about clusters and releases. */
class DeployedFilesTest {
    private static final Path KUBERNETES = Path.of("deploy/kubernetes/ringleader.yaml");
    private static final Path SIDECAR = Path.of("deploy/kubernetes/sidecar.yaml");
    private static final Path COMPOSE = Path.of("deploy/compose/compose.yaml");
    private static final Path OPERATIONS = Path.of("docs/operations.md");

    private static String found(Path file, String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(Files.readString(file))
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(file + " has no " + pattern))
                .group(1);
    }

    private static String filledIn(String text) {
        return text.replace("NAME ME", "shop").replace("CHANGE ME", "0123456789abcdef");
    }

    @Test
    void inKubernetesOnlyTheNameAndTheSecretHaveToBeWritten() throws Exception {
        String text = found(KUBERNETES, "cluster.toml: \\|\n(.*?)\n---").stripIndent();
        assertThatThrownBy(() -> ConfigFile.parse(text, KUBERNETES))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        refused -> assertThat(refused.problems())
                                .map(Object::toString)
                                .satisfiesExactly(
                                        name -> assertThat(name).contains("cluster.name"),
                                        secret -> assertThat(secret).contains("cluster.peer_secret")));

        ClusterConfig config = ConfigFile.parse(filledIn(text), KUBERNETES);
        assertThat(config.nodes()).hasSize(Integer.parseInt(found(KUBERNETES, "\n  replicas: (\\d+)")));
    }

    @Test
    void theFileOfTheManualLacksOnlyItsSecret() throws Exception {
        String text = found(OPERATIONS, "```toml\n(.*?)```");
        assertThatThrownBy(() -> ConfigFile.parse(text, OPERATIONS))
                .hasMessageContaining("cluster.peer_secret: It is a placeholder");
        assertThat(ConfigFile.parse(text.replace("<a random secret>", "0123456789abcdef"), OPERATIONS)
                        .warnings())
                .isEmpty();
    }

    @Test
    void theProxiesNameTheNodesOfClustersThatAcceptThem() throws Exception {
        requireServers(
                COMPOSE, found(COMPOSE, "content: \\|\n(.*)").replaceAll("\\$\\{PEER_SECRET.*}", "0123456789abcdef"));
        requireServers(
                SIDECAR, found(KUBERNETES, "cluster.toml: \\|\n(.*?)\n---").replace("# allow_", "allow_"));
    }

    private static void requireServers(Path file, String cluster) throws Exception {
        ClusterConfig config = ConfigFile.parse(filledIn(cluster), file);
        assertThat(config.get(Schema.ALLOW_PROXIES)).isTrue();
        assertThat(filledIn(found(file, "\"--cluster\", \"(.*?)\""))).isEqualTo(config.name());
        assertThat(found(file, "\"--servers\", \"(.*?)\"").split(",", -1))
                .extracting(host -> new HostPort(host, 11211))
                .isEqualTo(config.nodes().stream().map(NodeConfig::client).toList());
    }

    @Test
    void prometheusScrapesTheHttpPortOfTheSidecar() throws IOException {
        assertThat(found(SIDECAR, "prometheus.io/port: \"(\\d+)"))
                .isEqualTo(found(SIDECAR, "\"--http\", \"\\[::]:(\\d+)"));
    }

    @Test
    void allNameTheReleaseThatIsBuilt() throws IOException {
        String version = found(Path.of("pom.xml"), "<version>([^<]+)");
        assertThat(found(KUBERNETES, "image: ringleader:(\\S+)")).isEqualTo(version);
        assertThat(Path.of("deploy/helm/Chart.yaml"))
                .content()
                .contains("\nversion: " + version + "\nappVersion: " + version + "\n");
        assertThat(found(SIDECAR, "image: ringleader:(\\S+)")).isEqualTo(version);
        assertThat(found(Path.of("deploy/Containerfile"), "VERSION=(\\S+)")).isEqualTo(version);
        assertThat(found(Path.of("deploy/Containerfile"), "-t ringleader:(\\S+)"))
                .isEqualTo(version);
        assertThat(found(OPERATIONS, "ringleader_([^_]+)_amd64.deb")).isEqualTo(version);
    }
}
