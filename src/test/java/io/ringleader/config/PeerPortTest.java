package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer port on loopback must not let local users bypass logins or a private socket. */
class PeerPortTest {
    private static final String LOGINS = "auth_file = \"users\"";
    private static final String SOCKET = "client_socket = \"socket$ID\"\n";
    private static final String ONLY_SOCKET = SOCKET + "client_listen = []\n";

    @TempDir
    private Path directory;

    private ClusterConfig load(String ofCluster, String... ofNodes) throws IOException, ConfigException {
        Files.writeString(directory.resolve("users"), "ann:apple\n");
        StringBuilder text = new StringBuilder("[cluster]\nname = \"shop\"\nreplicas = 1\n" + ofCluster);
        for (int id = 1; id <= ofNodes.length; id++) {
            String node = "\n[[node]]\nid = $ID\nclient = \"127.0.0.1:1121$ID\"\npeer = \"127.0.0.1:1221$ID\"\n";
            text.append((node + ofNodes[id - 1]).replace("$ID", Integer.toString(id)));
        }
        return ConfigFile.load(text.toString(), directory.resolve("shop.toml"));
    }

    @Test
    void severalNodesWithLoginsNeedASecret() {
        assertThatThrownBy(() -> load(LOGINS, "", ""))
                .hasMessageContainingAll("despite the auth_file", "stop of all nodes", "allow_unauthenticated_peers");
    }

    @Test
    void severalNodesWithOnlyPrivateSocketsNeedASecret() {
        assertThatThrownBy(() -> load("", ONLY_SOCKET, ONLY_SOCKET + "client_socket_mode = \"770\""))
                .hasMessageContaining("despite the mode of the sockets");
    }

    @ParameterizedTest
    @ValueSource(strings = {"peer_secret = \"7f3a9c1e5b2d8f604a1c\"", "allow_unauthenticated_peers = true"})
    void eitherRemedyKeepsThePeerPorts(String remedy) throws Exception {
        assertThat(load(LOGINS + "\n" + remedy, "", "").wouldLeakAtPeerPort()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", SOCKET, ONLY_SOCKET + "client_socket_mode = \"666\""})
    void nodesNeedNoSecretIfOneOfThemServesEveryLocalUser(String open) throws Exception {
        assertThat(load("", ONLY_SOCKET, open).wouldLeakAtPeerPort()).isFalse();
    }

    @Test
    void aSingleNodeNeedsNoSecretButMustKeepItsPeerPortClosed() throws Exception {
        assertThat(load(LOGINS, "").wouldLeakAtPeerPort()).isTrue();
        assertThat(load("", ONLY_SOCKET).wouldLeakAtPeerPort()).isTrue();
    }
}
