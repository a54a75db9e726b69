package io.ringleader.it;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.driver.Replica;
import io.ringleader.driver.RequestException;
import io.ringleader.driver.Settings;
import io.ringleader.driver.StateMachine;
import io.ringleader.raft.Created;
import io.ringleader.raft.RaftConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A process with a replica of a register. Each command adds 1, and has a name, which the replica remembers. The
 * process also runs with the jars of earlier releases. Arguments: id, directory, port for the test, port of
 * replica 1.
 */
final class RegisterServer implements StateMachine {
    private final List<String> names = new ArrayList<>();

    @Override
    public byte[] apply(byte[] name) {
        names.add(new String(name, UTF_8));
        return query(new byte[0]);
    }

    @Override
    public byte[] query(byte[] question) {
        return (question.length == 0 ? Integer.toString(names.size()) : String.join(" ", names)).getBytes(UTF_8);
    }

    @Override
    public void save(OutputStream out) throws IOException {
        out.write(String.join("\n", names).getBytes(UTF_8));
    }

    @Override
    public void load(InputStream in) throws IOException {
        names.clear();
        new String(in.readAllBytes(), UTF_8).lines().forEach(names::add);
    }

    static Replica start(long id, Path directory, int firstPort) throws IOException {
        RaftConfig raft = RaftConfig.builder()
                .heartbeat(Duration.ofMillis(25))
                .electionTimeout(Duration.ofMillis(200), Duration.ofMillis(400))
                .build();
        return Replica.start(
                directory,
                id <= 3 ? Created.voter(id, List.of(1L, 2L, 3L)) : Created.learner(id),
                peer -> new InetSocketAddress(InetAddress.getLoopbackAddress(), firstPort + (int) peer - 1),
                new RegisterServer(),
                new Settings(raft, Duration.ofSeconds(1), 500));
    }

    public static void main(String[] arguments) throws IOException {
        Replica replica = start(Long.parseLong(arguments[0]), Path.of(arguments[1]), Integer.parseInt(arguments[3]));
        try (ServerSocket listener =
                new ServerSocket(Integer.parseInt(arguments[2]), 0, InetAddress.getLoopbackAddress())) {
            while (true) {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> serve(client, replica));
            }
        }
    }

    private static void serve(Socket client, Replica replica) {
        try (client) {
            String line = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8)).readLine();
            String reply = answer(replica, line.split(" "))
                    .handle(RegisterServer::describe)
                    .join();
            client.getOutputStream().write((reply + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            // the client has gone
        }
    }

    private static CompletableFuture<?> answer(Replica replica, String[] words) {
        return switch (words[0]) {
            case "submit" -> replica.submit(words[1].getBytes(UTF_8));
            case "propose" -> replica.propose(words[1].getBytes(UTF_8));
            case "voters" ->
                replica.changeVoters(
                        Arrays.stream(words).skip(1).map(Long::valueOf).collect(Collectors.toSet()));
            case "names" -> replica.read(new byte[1]);
            default -> replica.read(new byte[0]);
        };
    }

    private static String describe(Object result, Throwable failure) {
        if (failure == null) {
            return result instanceof byte[] bytes ? "OK " + new String(bytes, UTF_8) : "OK";
        }
        return failure instanceof RequestException e ? e.reason().name() : failure.toString();
    }
}
