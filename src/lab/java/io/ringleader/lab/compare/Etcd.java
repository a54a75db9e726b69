package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchOptions.Protocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** A cluster of three nodes. */
final class Etcd extends Candidate {
    private static final int CLIENT_PORT = 21_241;
    private static final int PEER_PORT = 22_241;
    private static final int NODES = 3;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    Etcd() {
        super("etcd", Protocol.ETCD);
    }

    @Override
    String promise() {
        return "on 2 of 3 disks";
    }

    @Override
    String version() {
        return firstLine(output("etcd", "--version"));
    }

    @Override
    void start(Path directory) throws IOException {
        List<String> advertised = new ArrayList<>();
        StringJoiner cluster = new StringJoiner(",");
        for (int i = 1; i <= NODES; i++) {
            advertised.add(
                    "http://127.0.0.1:" + delays.fromAfar(local(PEER_PORT + i)).getPort());
            cluster.add("n" + i + "=" + advertised.get(i - 1));
            servers.add(local(CLIENT_PORT + i));
        }
        for (int i = 1; i <= NODES; i++) {
            String client = "http://127.0.0.1:" + (CLIENT_PORT + i);
            String peer = "http://127.0.0.1:" + (PEER_PORT + i);
            launch(
                    directory.resolve("etcd" + i + ".log"),
                    "etcd",
                    "--name",
                    "n" + i,
                    "--data-dir",
                    directory.resolve("etcd" + i).toString(),
                    "--listen-client-urls",
                    client,
                    "--advertise-client-urls",
                    client,
                    "--listen-peer-urls",
                    peer,
                    "--initial-advertise-peer-urls",
                    advertised.get(i - 1),
                    "--initial-cluster",
                    cluster.toString(),
                    // etcd keeps all versions of a key, which may need more than the usual 2 GiB
                    "--quota-backend-bytes",
                    Long.toString(8L << 30));
        }
        awaitHealth();
    }

    @Override
    void thaw() throws IOException {
        super.thaw();
        awaitHealth(); // after a long freeze, the nodes connect again
    }

    /** Returns the place of the leader among the servers. */
    int leaderIndex() throws IOException {
        for (InetSocketAddress server : servers) {
            if (send(request(server, "/metrics")).contains("\netcd_server_is_leader 1")) {
                return servers.indexOf(server);
            }
        }
        throw new IOException("etcd has no leader.");
    }

    private void awaitHealth() throws IOException {
        for (InetSocketAddress server : servers) {
            await("it is healthy", () -> send(request(server, "/health")).contains("true"));
        }
    }

    private static HttpRequest.Builder request(InetSocketAddress server, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getPort() + path));
    }

    private String send(HttpRequest.Builder request) throws IOException {
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
