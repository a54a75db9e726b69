package io.ringleader.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A proxy in a process of its own, on free ports of this machine. */
final class ProcessProxy {
    private static final int HEAP_MIB = 64;

    final int port = Ports.free();
    final Process process;
    private final int httpPort = Ports.free();
    private final Path log;

    /** Starts the process, and does not wait for it. */
    ProcessProxy(Processes processes, List<InetSocketAddress> nodes, String... options) throws IOException {
        this(processes, Processes.JAR, nodes, options);
    }

    /** The same with the jar of any release. */
    ProcessProxy(Processes processes, Path jar, List<InetSocketAddress> nodes, String... options) throws IOException {
        log = processes.directory().resolve("proxy.log");
        List<String> command = ClusterSetup.proxy(Processes.java(jar, HEAP_MIB), nodes, address());
        command.add("--http=127.0.0.1:" + httpPort);
        command.addAll(List.of(options));
        process = processes.start(command, log);
    }

    InetSocketAddress address() {
        return new InetSocketAddress("127.0.0.1", port);
    }

    SocketClient connect() throws IOException {
        return new SocketClient(port);
    }

    String http(String path) throws IOException {
        return http(httpPort, path);
    }

    /** Returns the status, a space and the body. */
    static String http(int port, String path) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        int status = request.getResponseCode();
        try (InputStream body = status == 200 ? request.getInputStream() : request.getErrorStream()) {
            return status + " " + new String(body.readAllBytes(), UTF_8);
        }
    }

    void awaitReady() {
        awaitReadyz("200 ready");
    }

    /** Waits until one answer to {@code /readyz} has all these texts. */
    void awaitReadyz(String... texts) {
        Await.untilPasses(
                "the proxy answers",
                Children.PATIENCE,
                () -> assertThat(http("/readyz")).contains(texts));
    }

    void awaitLog(String text) {
        Await.until(
                "the proxy logs " + text,
                Children.PATIENCE,
                () -> Files.readString(log).contains(text));
    }
}
