package io.ringleader.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiTest {
    private HttpServer server;
    private Api api;

    /** The server answers with the status in the path, and with the token as its message. */
    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            String body = "{\"message\": \"" + exchange.getRequestHeaders().getFirst("Authorization") + "\"}";
            int status = Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        api = new Api(HttpClient.newHttpClient(), address, Files.writeString(directory.resolve("token"), "first"));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void aRenewedTokenIsUsedAtOnce() throws Exception {
        assertThat(api.get("/200").text("message")).isEqualTo("Bearer first");
        Files.writeString(api.token(), "second\n");
        assertThat(api.get("/200").text("message")).isEqualTo("Bearer second");
    }

    @Test
    void aForbiddenObjectDoesNotCountAsMissing() throws Exception {
        assertThat(api.find("/404")).isEmpty();
        assertThatThrownBy(() -> api.find("/403")).hasMessageContaining("with 403");
    }

    /** The API server filters a page after it has read the page, so any page may be empty. */
    @ParameterizedTest
    @CsvSource({"'{}', true", "'', false"})
    void theSearchForAMachineContinuesAfterAnEmptyPage(String machines, boolean isFound) throws Exception {
        server.createContext("/api/v1/nodes", exchange -> {
            String body = exchange.getRequestURI().getRawQuery().endsWith("&continue=a%2Bb%3D")
                    ? "{\"items\": [" + machines + "]}"
                    : "{\"metadata\": {\"continue\": \"a+b=\"}, \"items\": []}";
            exchange.sendResponseHeaders(200, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        Release release = new Release(api, null, true, InstantSource.system());
        assertThat(release.hasMachineOutside("zone-1")).isEqualTo(isFound);
    }
}
