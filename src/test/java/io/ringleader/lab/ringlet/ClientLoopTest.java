package io.ringleader.lab.ringlet;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No client can stop the other clients, or fill the heap. */
class ClientLoopTest {
    private final LocalPartitions partitions = new LocalPartitions();

    @Test
    void aCommandThatWaitsDelaysOnlyItsOwnConnection() throws IOException {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        Router.Network network = (to, request) -> {
            if (request.command().key().equals("slow")) {
                asked.complete(null);
                return new CompletableFuture<>();
            }
            return partitions.send(to, request);
        };
        try (LocalNode node = new LocalNode(network);
                SocketClient waiting = new SocketClient(node.port)) {
            waiting.send("get slow\r\nset k 0 0 1\r\nx\r\n");
            Await.until("the get has begun", Children.PATIENCE, asked::isDone);

            assertThat(node.talk("get k\n")).isEqualTo("END\n");
        }
    }

    @Tag("check")
    @Test
    void aClientThatReadsNothingGetsOnlyWhatItsSocketHolds() throws IOException {
        int keys = 2_000;
        AtomicInteger reads = new AtomicInteger();
        Router.Network network = (to, request) -> {
            reads.addAndGet(request.command().verb() == Command.Verb.GETS ? 1 : 0);
            return partitions.send(to, request);
        };
        try (LocalNode node = new LocalNode(network);
                SocketClient greedy = new SocketClient(node.port);
                SocketClient other = new SocketClient(node.port)) {
            greedy.set("k", "x".repeat(Parser.VALUE_MAX_BYTES));
            greedy.send("gets k\r\n".repeat(keys));
            for (int turn = 0; turn < keys; turn++) {
                assertThat(other.get("missing")).isEmpty();
            }

            assertThat(reads).hasValueBetween(1, keys / 2);
            for (int reply = 0; reply < keys; reply++) {
                assertThat(greedy.values()).containsOnlyKeys("k");
            }
            assertThat(reads).hasValue(keys);
        }
    }

    @Test
    void aClientBeyondTheLimitIsRefusedUntilAnotherLeaves() throws IOException {
        List<SocketClient> clients = new ArrayList<>();
        try (LocalNode node = new LocalNode(partitions)) {
            while (clients.size() <= ClientLoop.CLIENTS_MAX) {
                clients.add(new SocketClient(node.port));
            }
            assertThat(clients.get(ClientLoop.CLIENTS_MAX).rest())
                    .isEqualTo("SERVER_ERROR a node has at most 256 clients\r\n");

            clients.get(0).close();
            Await.until(
                    "there is room",
                    Children.PATIENCE,
                    () -> node.talk("get k\n").equals("END\n"));

            // The loop closes its side of these connections only while it runs.
            for (SocketClient client : clients) {
                client.close();
            }
            assertThat(node.talk("get k\n")).isEqualTo("END\n");
        }
    }
}
