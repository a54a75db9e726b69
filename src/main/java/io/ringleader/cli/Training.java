package io.ringleader.cli;

import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.serve.Launch;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The training run of {@code ringleader prepare}: Java puts the classes that this process loads into the ahead-of-time cache. Java records
 * only one process, so a node, a proxy, a tool and {@link Launch} all run here.
 */
final class Training {
    private static final String HOST = "127.0.0.1";
    private static final long POLL_MILLIS = 50;

    private Training() {}

    /** @param args a new directory for the data of the node */
    public static void main(String[] args) throws IOException, InterruptedException {
        String node = start("serve", "--data=" + args[0], "-m", "64", "--cache-prefix=", "--allow-proxies");
        start("proxy", "--servers=" + node);
        // Only the loaded classes matter, and not whether the node is well.
        Main.commandLine().execute("status", "--node=" + node, "--timeout=60000");
        Launch.main(new String[] {"serve", "--data=" + args[0], "-m", "64"}); // also ends the process
    }

    /** Starts a server at a free port, sends it a set and a get, and returns the address. */
    private static String start(String... command) throws IOException, InterruptedException {
        InetSocketAddress address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            address = (InetSocketAddress) free.getLocalSocketAddress();
        }
        String listen = HOST + ":" + address.getPort();
        String[] words = Stream.concat(Stream.of(command), Stream.of("--listen=" + listen, "--exit-with-parent"))
                .toArray(String[]::new);
        Thread.ofPlatform().daemon().start(() -> Main.main(words));
        while (true) {
            try (NodeConnection server = new NodeConnection(
                    new NodeTarget(1, "", address), Optional.empty(), NodeConnection.LONG_TIMEOUT_MILLIS)) {
                server.ask("set key 0 0 1\r\n1");
                server.ask("get missing");
                return listen;
            } catch (ConnectException | EOFException _) {
                // The server does not listen yet, or a busy machine has stalled it, and it has closed its connections.
                Thread.sleep(POLL_MILLIS);
            }
        }
    }
}
