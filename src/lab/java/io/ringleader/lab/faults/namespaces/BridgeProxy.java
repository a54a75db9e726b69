package io.ringleader.lab.faults.namespaces;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The process of a proxy for a {@link NamespaceCluster}. Like the clients, it reaches all nodes even if their links are cut. */
public final class BridgeProxy {
    private static final int FIRST_PORT = 14_300;
    /** Every third proxy has no zone, and so reads only at the leaders. */
    private static final int ZONELESS_PERIOD = 3;

    private final int number;
    private final InetSocketAddress address;
    private final List<NamespaceNode> nodes;
    private final Path log;
    private Process process;

    BridgeProxy(int number, String host, List<NamespaceNode> nodes, Path log) {
        this.number = number;
        address = new InetSocketAddress(host, FIRST_PORT + number);
        this.nodes = nodes;
        this.log = log;
    }

    public InetSocketAddress address() {
        return address;
    }

    public Process process() {
        return process;
    }

    /** Starts a process with the same classes as the nodes, and with their present addresses. */
    public void start() throws IOException {
        List<InetSocketAddress> servers =
                nodes.stream().map(NamespaceNode::clientAddress).toList();
        List<String> command = new ArrayList<>(ClusterSetup.proxy(nodes.get(0).program(), servers, address));
        command.add(nodes.get(0).orderOption());
        if (number % ZONELESS_PERIOD != 0) {
            command.addAll(List.of("--zone", nodes.get(number % nodes.size()).zone()));
        }
        process = Children.start(command, Map.of(), log);
    }

    /** @throws AssertionError if the process has ended */
    public void requireAlive() {
        if (!process.isAlive()) {
            throw new AssertionError(this + " ended by itself; see its log");
        }
    }

    public void awaitReady() {
        Await.untilReady(this + " serves", Children.PATIENCE, () -> {
            requireAlive();
            try (SocketClient client = new SocketClient(address, Children.PATIENCE)) {
                return client.command("version").startsWith("VERSION");
            }
        });
    }

    /** Waits until the proxy has this ring. Starts the proxy again if a repartition has ended it, as a supervisor would. */
    void awaitRing(int version) {
        Await.untilReady(this + " has ring " + version, Children.PATIENCE, () -> {
            if (!process.isAlive() && lastReasonToEnd().contains("the cluster was repartitioned")) {
                start();
            }
            try (SocketClient client = new SocketClient(address, Children.PATIENCE)) {
                return Integer.toString(version).equals(client.stats("").get("ring_version"));
            }
        });
    }

    private String lastReasonToEnd() throws IOException {
        String text = Files.readString(log);
        return text.substring(Math.max(0, text.lastIndexOf("This proxy ends")));
    }

    @Override
    public String toString() {
        return "proxy " + number;
    }
}
