package io.ringleader.lab.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.driver.Replica;
import io.ringleader.driver.RequestException;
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
import java.util.concurrent.CompletableFuture;

/** One process of the counter. A client sends the line "add 5" or "get", and receives one line. */
public final class CounterServer {
    private CounterServer() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments.length < 4) {
            System.err.println("Arguments: ID DIRECTORY CLIENT_PORT PORT_OF_REPLICA_1 PORT_OF_REPLICA_2 ...");
            System.exit(2);
        }
        InetAddress host = InetAddress.getLoopbackAddress();
        Map<Long, InetSocketAddress> addresses = new TreeMap<>();
        for (int i = 3; i < arguments.length; i++) {
            addresses.put(i - 2L, new InetSocketAddress(host, Integer.parseInt(arguments[i])));
        }
        Created created = Created.voter(Long.parseLong(arguments[0]), addresses.keySet());
        try (ServerSocket clients = new ServerSocket(Integer.parseInt(arguments[2]), 0, host);
                Replica replica = Replica.start(Path.of(arguments[1]), created, addresses::get, new Counter())) {
            replica.stopped().whenComplete((_, failure) -> System.exit(failure == null ? 0 : 1));
            while (true) {
                Socket client = clients.accept();
                Thread.startVirtualThread(() -> serve(client, replica));
            }
        }
    }

    private static void serve(Socket client, Replica replica) {
        try (client) {
            BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                client.getOutputStream().write((answer(line, replica) + "\n").getBytes(UTF_8));
            }
        } catch (IOException _) {
            // the client has gone
        }
    }

    /** Checks a command before it is proposed, because no replica can refuse a command that is in the log. */
    private static String answer(String line, Replica replica) {
        if (!line.matches("get|add -?[0-9]{1,9}")) {
            return "ERROR send \"get\", or \"add\" and a number of up to 9 digits";
        }
        CompletableFuture<byte[]> result = line.equals("get")
                ? replica.read(new byte[0])
                : replica.propose(line.substring("add ".length()).getBytes(UTF_8));
        return result.handle((sum, e) -> e == null ? "OK " + new String(sum, UTF_8) : refusal((RequestException) e))
                .join();
    }

    private static String refusal(RequestException e) {
        return e.reason() + (e.reason() == RequestException.Reason.NOT_LEADER ? " " + e.leader() : "");
    }
}
