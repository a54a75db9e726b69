package io.ringleader.it;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.driver.Blobs;
import io.ringleader.driver.Replica;
import io.ringleader.raft.Created;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A process with a replica of {@link Blobs}. Arguments: id, directory, port for the test, port of replica 1. */
final class BlobServer {
    private BlobServer() {}

    public static void main(String[] arguments) throws IOException {
        long id = Long.parseLong(arguments[0]);
        InetAddress host = InetAddress.getLoopbackAddress();
        Replica replica = Replica.start(
                Path.of(arguments[1]),
                id <= 3 ? Created.voter(id, List.of(1L, 2L, 3L)) : Created.learner(id),
                peer -> new InetSocketAddress(host, Integer.parseInt(arguments[3]) + (int) peer - 1),
                new Blobs());
        try (ServerSocket listener = new ServerSocket(Integer.parseInt(arguments[2]), 0, host)) {
            while (true) {
                try (Socket client = listener.accept()) {
                    String line = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8)).readLine();
                    String reply = answer(replica, line.split(" "))
                            .handle((result, e) -> e == null ? "OK " + new String(result, UTF_8) : e.toString())
                            .join();
                    client.getOutputStream().write((reply + "\n").getBytes(UTF_8));
                }
            }
        }
    }

    private static CompletableFuture<byte[]> answer(Replica replica, String[] words) {
        return switch (words[0]) {
            case "put" -> replica.propose(Blobs.put(Integer.parseInt(words[1]), 1_000_000));
            case "voters" ->
                replica.changeVoters(
                                Arrays.stream(words).skip(1).map(Long::valueOf).collect(Collectors.toSet()))
                        .thenApply(nothing -> new byte[0]);
            default -> replica.read(new byte[0]);
        };
    }
}
