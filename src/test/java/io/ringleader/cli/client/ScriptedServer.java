package io.ringleader.cli.client;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** A server whose answers the test decides. */
public final class ScriptedServer implements Closeable {
    /** The first byte of a request in the binary protocol. */
    public static final char BINARY = 0x80;

    /** All requests. A request with a value has the command, a space and the value. */
    public final List<String> requests = new CopyOnWriteArrayList<>();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final UnaryOperator<String> answers;
    private final String lineEnd;
    private final List<Socket> connections = new CopyOnWriteArrayList<>();

    /** @param answers returns the answer to each request, or null to close the connection */
    public ScriptedServer(UnaryOperator<String> answers) throws IOException {
        this(answers, "\r\n");
    }

    /** @param lineEnd what the server sends after each answer */
    public ScriptedServer(UnaryOperator<String> answers, String lineEnd) throws IOException {
        this.answers = answers;
        this.lineEnd = lineEnd;
        Thread.ofPlatform().name("scripted server").daemon().start(this::serve);
    }

    public NodeTarget target() {
        String name = "127.0.0.1:" + server.getLocalPort();
        return new NodeTarget(0, name, new InetSocketAddress("127.0.0.1", server.getLocalPort()));
    }

    /** The configuration file of a cluster with one partition, whose nodes are these servers. */
    public static String configOf(String cluster, ScriptedServer... nodes) {
        StringBuilder text = new StringBuilder("[cluster]\nname = \"" + cluster + "\"\npartitions = 1\nreplicas = 1\n");
        for (int id = 1; id <= nodes.length; id++) {
            text.append("[[node]]\nid = %d\nclient = \"%s\"\npeer = \"127.0.0.1:%d\"\n"
                    .formatted(id, nodes[id - 1].target().name(), 12210 + id));
        }
        return text.toString();
    }

    private void serve() {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                connections.add(socket);
                Thread.ofPlatform().name("scripted connection").daemon().start(() -> converse(socket));
            } catch (IOException e) {
                // the test has closed the server
            }
        }
    }

    private void converse(Socket connection) {
        try (Socket socket = connection) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            for (String request = request(in); request != null; request = request(in)) {
                String answer = answer(request);
                if (answer == null) {
                    return;
                }
                socket.getOutputStream().write((answer + lineEnd).getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException e) {
            // the client has closed the connection
        }
    }

    private static String request(BufferedReader in) throws IOException {
        in.mark(2); // the line feed of the last request may still be unread
        boolean isBinary = in.read() == BINARY;
        in.reset();
        if (!isBinary) {
            String line = in.readLine();
            return line != null && line.startsWith("ms ") ? line + " " + in.readLine() : line;
        }
        StringBuilder get = new StringBuilder();
        while (get.length() < 24 || get.length() < 24 + get.charAt(3)) { // the header, and the key
            get.append((char) in.read());
        }
        return get.toString();
    }

    /** Closes the open connections, as a server does with idle connections. */
    public void disconnect() throws IOException {
        for (Socket connection : connections) {
            connection.close();
        }
    }

    private synchronized String answer(String request) {
        requests.add(request);
        return answers.apply(request);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
