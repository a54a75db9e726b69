package io.ringleader.lab.ringlet;

import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Forwards requests to other nodes, and serves theirs. It uses the JDK's HTTP, which already frames messages and reuses
 * connections. Raft's own messages do not pass through here.
 */
final class Peers {
    /** Frees the connection to a node that hangs. By then, the router has already asked another node. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Executor threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Replicas replicas;

    Peers(Node self, Replicas replicas) throws IOException {
        this.replicas = replicas;
        System.setProperty("sun.net.httpserver.nodelay", "true"); // otherwise TCP delays each reply by 40 ms
        HttpServer server = HttpServer.create();
        try {
            server.bind(self.peerAddress(), ClientLoop.CLIENTS_MAX);
        } catch (IOException e) {
            throw new IOException("Other nodes cannot connect to " + self.peerAddress() + ": " + e.getMessage(), e);
        }
        server.createContext("/", this::serve);
        server.setExecutor(threads);
        server.start();
    }

    CompletableFuture<String> forward(Node node, Request request) {
        InetSocketAddress address = node.peerAddress();
        URI uri = URI.create("http://" + address.getHostString() + ":" + address.getPort() + "/");
        HttpRequest post = HttpRequest.newBuilder(uri)
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofByteArray(request.encode()))
                .build();
        return client.sendAsync(post, HttpResponse.BodyHandlers.ofString(ISO_8859_1))
                .thenCompose(response -> response.statusCode() == HTTP_OK
                        ? CompletableFuture.completedFuture(response.body())
                        : CompletableFuture.failedFuture(new IOException(response.body())));
    }

    /** Makes one attempt, because only the sender repeats. If the bytes are no request, the server hangs up. */
    private void serve(HttpExchange exchange) throws IOException {
        Request request = Request.decode(exchange.getRequestBody().readAllBytes());
        replicas.execute(request).whenCompleteAsync((reply, failure) -> respond(exchange, reply, failure), threads);
    }

    private static void respond(HttpExchange exchange, String reply, Throwable failure) {
        byte[] body = (failure == null ? reply : failure.toString()).getBytes(ISO_8859_1);
        try (exchange) {
            exchange.sendResponseHeaders(failure == null ? HTTP_OK : HTTP_UNAVAILABLE, body.length);
            exchange.getResponseBody().write(body);
        } catch (IOException _) {
            // The sender has died, or has turned to another replica.
        }
    }
}
