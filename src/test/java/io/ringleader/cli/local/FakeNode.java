package io.ringleader.cli.local;

import io.ringleader.JavaCommand;
import io.ringleader.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;

/**
 * A process that behaves like a node towards its supervisor: it listens, prints its state, and ends with its parent.
 */
final class FakeNode {
    private FakeNode() {}

    /** Arguments: the port to listen on. */
    public static void main(String[] args) throws IOException {
        int port = Integer.parseInt(args[0]);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("stopping")));
        System.out.println("starting");
        // The system accepts the few connections of the supervisor by itself.
        ServerSocket server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        System.in.readAllBytes();
        server.close();
    }

    static List<String> command(NodeConfig node) {
        List<String> flags = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
        return JavaCommand.of(
                flags, FakeNode.class, Integer.toString(node.client().port()));
    }

    static List<String> shell(String script) {
        return List.of("sh", "-c", script);
    }
}
