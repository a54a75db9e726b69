package io.ringleader.cli.kubernetes;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.ringleader.cli.common.CommandFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Sends requests to the API server of Kubernetes. The server limits each object to a few MiB. */
record Api(HttpClient client, URI server, Path token) {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final long TIMEOUT_SECONDS = 15;
    private static final int NOT_FOUND = 404;

    /** Uses the service account of this pod, and trusts only the certificates of its Kubernetes cluster. */
    static Api ofThisPod(Map<String, String> environment) {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw new CommandFailedException(
                    "the controller runs only in a pod of the Helm chart. See docs/kubernetes.md.");
        }
        int port = Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
        try (InputStream authorities = Files.newInputStream(ACCOUNT.resolve("ca.crt"))) {
            HttpClient client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(trusting(authorities))
                    .build();
            return new Api(client, new URI("https", null, host, port, "/", null, null), ACCOUNT.resolve("token"));
        } catch (IOException | GeneralSecurityException | URISyntaxException e) {
            throw new CommandFailedException("cannot use the service account of this pod: " + e);
        }
    }

    private static SSLContext trusting(InputStream authorities) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(authorities)) {
            store.setCertificateEntry("authority-" + store.size(), each);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    Optional<Tree> find(String path) throws IOException, InterruptedException {
        HttpResponse<String> reply = send("GET", path, HttpRequest.BodyPublishers.noBody());
        return reply.statusCode() == NOT_FOUND ? Optional.empty() : Optional.of(content(reply));
    }

    Tree get(String path) throws IOException, InterruptedException {
        return content(send("GET", path, HttpRequest.BodyPublishers.noBody()));
    }

    void write(String method, String path, Map<String, ?> body) throws IOException, InterruptedException {
        content(send(method, path, HttpRequest.BodyPublishers.ofString(new Gson().toJson(body))));
    }

    private HttpResponse<String> send(String method, String path, HttpRequest.BodyPublisher body)
            throws IOException, InterruptedException {
        // Read the token each time, because the kubelet replaces it before it expires.
        HttpRequest request = HttpRequest.newBuilder(server.resolve(path))
                .header("Authorization", "Bearer " + Files.readString(token).strip())
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .header("User-Agent", "ringleader-controller")
                .method(method, body)
                .build();
        // The client's own timeout would not cover the body of the reply.
        Future<HttpResponse<String>> reply = client.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        try {
            return reply.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            reply.cancel(true);
            throw new IOException("Kubernetes does not answer at " + server + ": " + e, e);
        }
    }

    private static Tree content(HttpResponse<String> reply) throws IOException {
        String answer = "Kubernetes answers " + reply.request().method() + " "
                + reply.uri().getPath() + " with " + reply.statusCode();
        try {
            Tree content = new Tree(JsonParser.parseString(reply.body()));
            if (reply.statusCode() / 100 != 2) {
                throw new IOException(answer + ": " + content.text("message"));
            }
            return content;
        } catch (JsonParseException e) {
            throw new IOException(answer + ", and without JSON.", e);
        }
    }
}
