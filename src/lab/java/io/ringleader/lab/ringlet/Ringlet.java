package io.ringleader.lab.ringlet;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Connects the parts of one node, and runs the node until its process is killed. */
public final class Ringlet {
    /** How long a router repeats a request. This is enough for several elections. */
    private static final Duration ROUTER_TIMEOUT = Duration.ofSeconds(10);

    private Ringlet() {}

    public static void main(String[] arguments) {
        System.setProperty("java.util.logging.SimpleFormatter.format", "%1$tT.%1$tL %5$s%6$s%n"); // time and text
        // A node that has lost a thread would be half alive. A crash is safer: the other nodes are ready for it.
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> crash(failure));
        try {
            if (arguments.length != 3) {
                throw new IllegalArgumentException("Give three arguments: CLUSTER_FILE NODE_ID DATA_DIRECTORY.");
            }
            run(Path.of(arguments[0]), arguments[1], Path.of(arguments[2]));
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("Ringlet stops. " + e.getMessage());
            System.exit(2);
        }
    }

    private static void run(Path clusterFile, String id, Path directory) throws IOException {
        List<Node> nodes = ClusterFile.read(clusterFile);
        Node self = nodes.stream()
                .filter(node -> id.equals(Long.toString(node.id())))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(clusterFile + " has no node with the id " + id + "."));
        ClusterFile.requireSameIds(nodes, directory);

        Ring ring = new Ring(nodes);
        Replicas replicas = new Replicas(ring, self, directory, Ringlet::crash);
        Peers peers = new Peers(self, replicas);
        Router.Network network =
                (node, request) -> node.equals(self) ? replicas.execute(request) : peers.forward(node, request);
        Router router = new Router(ring, self, network, Timer.REAL, ROUTER_TIMEOUT);
        ClientLoop clients = new ClientLoop(self.clientAddress(), router);

        System.out.println("Node " + id + " serves clients at port " + self.port() + ".");
        clients.run();
    }

    static void log(String line) {
        System.getLogger("ringlet").log(System.Logger.Level.INFO, line);
    }

    /** Needs no cleanup, because each acknowledged write is already on disk. */
    private static void crash(Throwable failure) {
        try {
            failure.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(1); // even if the heap is too full for printing
        }
    }
}
