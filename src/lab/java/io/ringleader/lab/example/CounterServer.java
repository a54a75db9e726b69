package io.ringleader.lab.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.raft.Created;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** One process of the counter. A client sends the line "add 5" or "get", and receives one line. */
public final class CounterServer {
    private CounterServer() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 4) {
            System.err.println("Arguments: ID DIRECTORY CLIENT_PORT PORT_OF_REPLICA_1 PORT_OF_REPLICA_2 ...");
            System.exit(2);
        }
        long id = Long.parseLong(arguments[0]);
        InetAddress host = InetAddress.getLoopbackAddress();
        Map<Long, InetSocketAddress> replicas = new TreeMap<>();
        for (int i = 3; i < arguments.length; i++) {
            replicas.put(i - 2L, new InetSocketAddress(host, Integer.parseInt(arguments[i])));
        }
        Created created = Created.voter(id, replicas.keySet());
        // Listen first: a second process with the same id then fails before it touches the files.
        try (ServerSocket peers = new ServerSocket(replicas.get(id).getPort(), 0, host);
                ServerSocket clients = new ServerSocket(Integer.parseInt(arguments[2]), 0, host)) {
            Storage storage = new Storage(Path.of(arguments[1]), created);
            Replica replica = new Replica(new Counter(), storage, new Network(replicas));
            Network.accept(peers, connection -> Network.receive(connection, replica::receive));
            Network.accept(clients, connection -> serve(connection, replica));
            replica.run();
        }
    }

    private static void serve(Socket client, Replica replica) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            client.getOutputStream().write((answer(line, replica) + "\n").getBytes(UTF_8));
        }
    }

    /** Checks a command before it is proposed, because no replica can refuse a command that is in the log. */
    private static String answer(String line, Replica replica) {
        if (line.matches("add -?[0-9]{1,9}")) {
            return replica.write(line.substring("add ".length()));
        }
        return line.equals("get")
                ? replica.read(line)
                : "ERROR send \"get\", or \"add\" and a number of up to 9 digits";
    }
}
