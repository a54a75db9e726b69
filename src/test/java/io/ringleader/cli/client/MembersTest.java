package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MembersTest {
    /** Passes one connection on to the node, like a load balancer. */
    private static void forward(ServerSocket proxy, InetSocketAddress node) {
        new Thread(() -> {
                    try (Socket client = proxy.accept();
                            Socket server = new Socket(node.getAddress(), node.getPort())) {
                        new Thread(() -> copy(server, client)).start();
                        copy(client, server);
                    } catch (IOException e) {
                        // the test fails, because no node answers
                    }
                })
                .start();
    }

    private static void copy(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // the other direction has closed the sockets
        }
    }

    @Test
    void aLoadBalancerLeadsToAllNodes() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3);
                ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            forward(proxy, cluster.addresses().get(1));
            NodeTarget given = new NodeTarget(0, "proxy", (InetSocketAddress) proxy.getLocalSocketAddress());

            Members.Found found = new Members(Optional.empty(), List.of(given), Optional.empty(), Outside.REAL).find();

            assertThat(found.nodes().stream().map(NodeTarget::resolved)).containsExactlyElementsOf(cluster.addresses());
        }
    }

    @Test
    void aCopyOfAMachineIsAnotherProcess() {
        assertThat(report("7", "50").isOfSameProcess(report("7", "51"))).isTrue();
        assertThat(report("7", "50").isOfSameProcess(report("7", "9000"))).isFalse();
        assertThat(report("7", "50").isOfSameProcess(report("8", "50"))).isFalse();
    }

    private static NodeReport report(String pid, String uptime) {
        Map<String, String> general = Map.of("pid", pid, "time", "10000", "uptime", uptime);
        return new NodeReport(1, "node", Optional.empty(), Map.of(), Map.of(), general, Optional.empty());
    }
}
