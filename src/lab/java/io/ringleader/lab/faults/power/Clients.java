package io.ringleader.lab.faults.power;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.faults.power.History.Allowed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The clients of the node. They write to the guest, and later compare a node's items with their histories. */
final class Clients {
    static final int COUNT = 6;
    static final int COMMANDS_EACH = 300;
    private static final int ATTEMPTS_MAX = 3;
    /** An emulated processor is slow, especially on a busy host. */
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    private final InetSocketAddress address;
    private final List<History> histories = new ArrayList<>();

    Clients(int port) {
        address = new InetSocketAddress("127.0.0.1", port);
        while (histories.size() < COUNT) {
            histories.add(new History(Allowed.EMPTY));
        }
    }

    /** Waits for the node, checks the items with which it has started, and lets all clients write concurrently. */
    void write(Guest guest, Random random) throws IOException, InterruptedException {
        Await.until("the node in the guest serves", PATIENCE, () -> {
            guest.requireAlive();
            try (SocketClient connection = new SocketClient(address.getPort())) {
                return connection.get("absent").isEmpty();
            }
        });
        ExecutorService threads = Executors.newFixedThreadPool(COUNT);
        try {
            List<Future<?>> writers = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                int client = i;
                // The clients connect in turn, because QEMU's port has a backlog of one connection.
                SocketClient connection = new SocketClient(address, PATIENCE);
                Map<String, String> items = readAndCheck(connection, client, 0);
                Random own = new Random(random.nextLong());
                writers.add(threads.submit(() -> {
                    try (connection) {
                        sendCommands(connection, client, items, guest, own);
                    }
                    return null;
                }));
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("A client has failed: " + e.getCause(), e);
        } finally {
            threads.shutdown();
        }
    }

    private void sendCommands(
            SocketClient connection, int client, Map<String, String> atStart, Guest guest, Random random)
            throws IOException {
        History history = histories.get(client);
        Map<String, String> items = atStart;
        for (int i = 0; i < COMMANDS_EACH; i++) {
            Command command = Command.draw(client, items, random);
            history.add(guest.position(), new Allowed(items, command.items()));
            String answer = ask(connection, command.request());
            if (!answer.equals(command.answer())) {
                throw new IOException("The node answered \"" + answer + "\" instead of \"" + command.answer() + "\".");
            }
            items = command.items();
        }
        history.add(guest.position(), new Allowed(items, items));
    }

    /** Repeats a request that had no effect, because on a busy host the guest can miss its deadlines. */
    private static String ask(SocketClient connection, String request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            connection.send(request);
            String answer = connection.line();
            if (!answer.startsWith("SERVER_ERROR not applied") || attempt == ATTEMPTS_MAX) {
                return answer;
            }
            System.err.println("A client repeats a command after: " + answer);
        }
    }

    /** Checks all items of a node that has started after a power cut at this position. */
    void check(long position) throws IOException {
        try (SocketClient connection = new SocketClient(address, PATIENCE)) {
            for (int client = 0; client < COUNT; client++) {
                readAndCheck(connection, client, position);
            }
        }
    }

    private Map<String, String> readAndCheck(SocketClient connection, int client, long position) throws IOException {
        Map<String, String> items = connection.getAll(Command.keys(client));
        Optional<String> violation = histories.get(client).at(position).violation(items);
        if (violation.isPresent()) {
            throw new AssertionError(violation.get());
        }
        return items;
    }

    /** Begins the histories of the next boot, which follows a power cut at this position. */
    void continueFrom(long position) {
        histories.replaceAll(history -> new History(history.at(position)));
    }
}
