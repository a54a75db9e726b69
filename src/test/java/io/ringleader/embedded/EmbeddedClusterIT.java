package io.ringleader.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.QuietLog;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jctools.queues.MpscArrayQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.tomlj.Toml;

@Timeout(180)
@ExtendWith(QuietLog.class)
@Tag("long")
class EmbeddedClusterIT {
    private static SocketClient connect(EmbeddedCluster cluster, int node) throws IOException {
        return new SocketClient(cluster.addresses().get(node - 1).getPort());
    }

    @Test
    void threeNodesKeepAValueWhenTheLeaderStops() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3);
                SocketClient client = connect(cluster, 2)) {
            assertThat(client.set("a", "1")).isEqualTo("STORED");
            cluster.stop(1);
            assertThatThrownBy(() -> connect(cluster, 1)).isInstanceOf(ConnectException.class);
            assertThat(client.get("a")).contains("1");
            assertThatThrownBy(() -> cluster.stop(4)).hasMessage("There is no node 4; the nodes are [1, 2, 3].");
        }
    }

    /** Large values make the node delete large files, which has a thread of its own. */
    @Test
    void aClosedClusterLeavesNoThreadAndNoFileEvenIfTheTestWasInterrupted() throws IOException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        EmbeddedCluster cluster = EmbeddedCluster.start(1);
        try (cluster;
                SocketClient client = connect(cluster, 1)) {
            for (int i = 0; i < 60; i++) {
                assertThat(client.set("a", "x".repeat(1_000_000))).isEqualTo("STORED");
            }
            assertThat(cluster.directory).isNotEmptyDirectory();
            Thread.currentThread().interrupt();
        }
        assertThat(Thread.interrupted()).isTrue();
        assertThat(Thread.getAllStackTraces().keySet()).isSubsetOf(before);
        assertThat(cluster.directory).doesNotExist();
        cluster.close();
    }

    @Test
    void twoClustersShareNoData() throws IOException {
        try (EmbeddedCluster one = EmbeddedCluster.start(1);
                EmbeddedCluster other = EmbeddedCluster.start(1);
                SocketClient ofOne = connect(one, 1);
                SocketClient ofOther = connect(other, 1)) {
            assertThat(ofOne.set("a", "1")).isEqualTo("STORED");
            assertThat(ofOther.get("a")).isEmpty();
        }
    }

    /** A project that depends on the installed jar does not get the libraries that pom.xml calls optional. */
    @Test
    void aClusterNeedsNoOptionalLibrary() throws Exception {
        List<URL> path = new ArrayList<>();
        for (Class<?> type : List.of(EmbeddedCluster.class, Logger.class, Toml.class, MpscArrayQueue.class)) {
            path.add(type.getProtectionDomain().getCodeSource().getLocation());
        }
        System.setProperty("slf4j.internal.verbosity", "ERROR"); // no warning that the project has no logger
        try (URLClassLoader project =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Object cluster = project.loadClass(EmbeddedCluster.class.getName())
                    .getMethod("start", int.class)
                    .invoke(null, 1);
            try (AutoCloseable closed = (AutoCloseable) cluster) {
                List<?> addresses =
                        (List<?>) closed.getClass().getMethod("addresses").invoke(cluster);
                try (SocketClient client = new SocketClient(((InetSocketAddress) addresses.get(0)).getPort())) {
                    assertThat(client.set("a", "1")).isEqualTo("STORED");
                    assertThat(client.stats("")).containsEntry("curr_items", "1");
                }
            }
        }
    }

    @Test
    void twoNodesAreRefused() {
        assertThatThrownBy(() -> EmbeddedCluster.start(2)).hasMessageContaining("1 or 3 nodes");
    }

    @Test
    void keysWithOnePartitionKeyFillOnePartition() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWithPartitionKeys(1);
                SocketClient client = connect(cluster, 1)) {
            for (int i = 0; i < 10; i++) {
                assertThat(client.store("set", "order:{17}:" + i, "x")).isEqualTo("STORED");
            }
            assertThat(client.stats("raft").entrySet())
                    .filteredOn(stat ->
                            stat.getKey().endsWith(":bytes") && !stat.getValue().equals("0"))
                    .hasSize(1);
        }
    }
}
