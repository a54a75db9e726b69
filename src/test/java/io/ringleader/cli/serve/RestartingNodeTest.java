package io.ringleader.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigFile;
import io.ringleader.it.Ports;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.Node;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(60)
class RestartingNodeTest {
    private static final String FILE = """
            [cluster]
            name = "shop"
            partitions = 1
            replicas = 1
            [limits]
            memory_bytes = 16_777_216
            max_connections = 100
            [[node]]
            id = 1
            client = "127.0.0.1:%d"
            peer = "127.0.0.1:%d"
            http = "127.0.0.1:%d"
            """;

    private final int http = Ports.free();
    private final List<String> answers = new ArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    @Test
    void aNodeThatLoadsItsNewPartitionsIsAliveButNotReady(@TempDir Path directory) throws Exception {
        ClusterConfig file =
                ConfigFile.parse(FILE.formatted(Ports.free(), Ports.free(), http), directory.resolve("shop.toml"));
        try (RestartingNode node =
                new RestartingNode(file, file.nodes().get(0), true, (loop, cause) -> failures.add(cause))) {
            node.start();
            duringLoad(node, () -> List.of("/livez", "/readyz", "/caughtupz").forEach(this::ask));
            ask("/status.json");
        }
        assertThat(failures).isEmpty();
        assertThat(answers).containsExactly("/livez 200", "/readyz 503", "/caughtupz 503", "/status.json 200");
    }

    /** Restarts the node. The probes run when the node logs that it has read its log, so the load waits for them. */
    private static void duringLoad(RestartingNode node, Runnable probes) {
        AppenderBase<ILoggingEvent> prober = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getMessage().startsWith("Recovered")) {
                    probes.run();
                }
            }
        };
        Logger logger = (Logger) LoggerFactory.getLogger(Node.class);
        CapturedLog enabled = new CapturedLog(Node.class.getName(), Level.INFO);
        try (enabled) {
            prober.start();
            logger.addAppender(prober);
            node.restart();
        } finally {
            logger.detachAppender(prober);
        }
    }

    private void ask(String path) {
        try {
            HttpURLConnection request = (HttpURLConnection)
                    URI.create("http://127.0.0.1:" + http + path).toURL().openConnection();
            request.setRequestProperty("Connection", "close");
            answers.add(path + " " + request.getResponseCode());
            request.disconnect();
        } catch (IOException e) {
            answers.add(path + " " + e);
        }
    }
}
